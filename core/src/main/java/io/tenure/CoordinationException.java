package io.tenure;

/**
 * The superclass of Tenure's exceptions. Invalid calls throw {@link IllegalArgumentException} or
 * {@link IllegalStateException} instead.
 */
public class CoordinationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception without a cause.
   *
   * @param message what failed, in a sentence
   */
  public CoordinationException(String message) {
    super(message);
  }

  /**
   * Creates an exception with its cause.
   *
   * @param message what failed, in a sentence
   * @param cause what made it fail
   */
  public CoordinationException(String message, Throwable cause) {
    super(message, cause);
  }

  /**
   * Tells whether this exception means that a fencing guard refused a lease's token, because the
   * guarded resource has already seen a newer token. Normally the newer token belongs to a later
   * holder. If the refused lease is still held, however, there is no later holder. The newer token
   * then belongs to another lock or election that uses the same resource, or was issued before the
   * store lost its history.
   *
   * @return true only for a refusal by a fencing guard
   */
  public boolean isStaleToken() {
    return false;
  }

  /**
   * Like {@link #isStaleToken()}, but false if the guard is known to have refused another token.
   *
   * @param token the token of the caller's lease
   * @return true only for a refusal by a fencing guard
   */
  public boolean isStaleToken(FencingToken token) {
    return isStaleToken();
  }
}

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
   * Tells whether a guarded resource has refused a lease's token because the resource has seen a
   * newer token. If that lease is still held, no newer holder exists, which means that the store
   * has lost its history.
   *
   * @return true only for a refusal by a fencing guard
   */
  public boolean isStaleToken() {
    return false;
  }
}

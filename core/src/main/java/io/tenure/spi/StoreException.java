package io.tenure.spi;

import static java.util.Objects.requireNonNull;

/**
 * The failure of a backend's request. The core treats any other exception as {@link
 * Outcome#UNKNOWN}.
 */
public class StoreException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final Outcome outcome;

  /** What is known about a request that failed. */
  public enum Outcome {
    /** It was not applied, and a retry may succeed. */
    NOT_DONE,
    /** It may have been applied, or may still be. */
    UNKNOWN,
    /** It was not applied, because the session no longer exists in the store. */
    SESSION_GONE,
    /**
     * The store has lost history since the session was opened: it was restored from an older state,
     * or replaced by another one. The session has ended; whether the request was applied is
     * unknown. The message contains the evidence.
     */
    STORE_REGRESSED,
    /** It was not applied, and a retry will be refused too: permissions, form, size. */
    REFUSED
  }

  /**
   * Creates an exception.
   *
   * @param outcome what is known about the request
   * @param message what failed, in a sentence; the exception makes it {@link Printable}
   */
  public StoreException(Outcome outcome, String message) {
    super(Printable.line(message));
    this.outcome = requireNonNull(outcome, "outcome");
  }

  /**
   * Creates an exception with its cause.
   *
   * @param outcome what is known about the request
   * @param message what failed, in a sentence
   * @param cause the store client's own exception
   */
  public StoreException(Outcome outcome, String message, Throwable cause) {
    super(Printable.line(message), cause);
    this.outcome = requireNonNull(outcome, "outcome");
  }

  /**
   * Returns what is known about the request.
   *
   * @return never null
   */
  public Outcome outcome() {
    return outcome;
  }

  /**
   * The store has answered, but other work there keeps what the request would change: {@link
   * Outcome#NOT_DONE}. That is no outage, so the core repeats the request at once, and holds back
   * no other. A backend reports it only after it has waited for a part of the request's timeout.
   */
  public static final class InUse extends StoreException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception.
     *
     * @param message what is in use, and by what
     */
    public InUse(String message) {
      super(Outcome.NOT_DONE, message);
    }
  }
}

package io.tenure.fencing;

import io.tenure.FencingToken;
import java.util.Optional;

/**
 * The state of one resource in an in-memory guard: the greatest token, the greatest exclusive
 * token, and the greatest sequence number under that exclusive token. The owner of this object must
 * hold its lock to raise the mark. The token may be read without the lock.
 */
final class HighWaterMark {
  /** Stands for a write that has no sequence number and may therefore be repeated. */
  static final long NO_SEQUENCE = 0;

  private final String resource;

  /* The value is 0 until the first token arrives. */
  private volatile long token;
  private long exclusiveToken;
  private long sequence;

  HighWaterMark(String resource) {
    this.resource = resource;
  }

  /**
   * Validates the sequence number that comes with a token.
   *
   * @throws IllegalArgumentException if the number is not positive, or the token belongs to a
   *     shared lease
   */
  static long checkSequence(FencingToken token, long sequence) {
    if (sequence <= NO_SEQUENCE) {
      throw new IllegalArgumentException(
          "a sequence number must be greater than 0, but this one is " + sequence);
    }
    if (token.isShared()) {
      throw new IllegalArgumentException(
          "a sequence number requires the token of an exclusive lease, but this token is shared");
    }
    return sequence;
  }

  /**
   * Raises the mark if the token and the sequence allow it.
   *
   * @throws StaleTokenException if the resource has seen a newer token
   */
  Admission raise(FencingToken presented, long presentedSequence) {
    long mark = presented.isShared() ? exclusiveToken : token;
    if (presented.value() < mark) {
      throw new StaleTokenException(resource, presented, FencingToken.of(mark));
    }
    if (!presented.isShared() && presented.value() > exclusiveToken) {
      exclusiveToken = presented.value();
      sequence = NO_SEQUENCE;
    }
    token = Math.max(token, presented.value());
    if (presentedSequence == NO_SEQUENCE) {
      return Admission.APPLY;
    }
    if (presentedSequence <= sequence) {
      return rejectSequence(presentedSequence, sequence);
    }
    sequence = presentedSequence;
    return Admission.APPLY;
  }

  /** Returns the result for a sequence number that is not greater than the last admitted number. */
  static Admission rejectSequence(long presented, long last) {
    return presented == last ? Admission.APPLIED_BEFORE : Admission.OVERTAKEN;
  }

  Optional<FencingToken> highest() {
    long seen = token;
    return seen == 0 ? Optional.empty() : Optional.of(FencingToken.of(seen));
  }
}

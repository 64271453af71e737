package io.tenure.internal.execution;

import io.tenure.Health;
import io.tenure.internal.support.Causes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * What the client needs of the store and does not get. {@link Health} shows what has been missing
 * for longer than a request timeout, whatever it is, so that a store that answers some requests and
 * fails others does not look healthy. Thread-safe.
 *
 * <p>Whoever repeats a request reports each failure, and the end: the request was answered, or is
 * not needed any more.
 */
public final class Needs {
  /** In an outage there may be one for each waiter. */
  public static final int MAX_SENTENCES = 10;

  /** Longer than each pause between two attempts. */
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Context context;

  /** By their owners, which are compared by identity. */
  private final Map<Object, Missing> missing = new ConcurrentHashMap<>();

  /**
   * Something that is missing.
   *
   * @param newestNanos the newest failure
   * @param vital whether the client cannot do without it, and repeats the request until it has it
   */
  private record Missing(
      String what, Throwable cause, long sinceNanos, long newestNanos, boolean vital) {}

  Needs(Context context) {
    this.context = context;
  }

  /**
   * A request has failed that will be repeated until it is answered.
   *
   * @param owner who repeats it, and calls {@link #met}
   * @param what the request: "lock 'a': enqueue"
   */
  public void missing(Object owner, String what, Throwable cause) {
    failed(owner, what, cause, true);
  }

  /**
   * A request has failed whose success the client does not see, or does not wait for. It counts as
   * missing while it fails again and again.
   *
   * @param owner the same for all requests of this kind
   */
  public void failing(Object owner, String what, Throwable cause) {
    failed(owner, what, cause, false);
  }

  private void failed(Object owner, String what, Throwable cause, boolean vital) {
    long nowNanos = context.ticker.read();
    missing.compute(
        owner,
        (same, before) -> {
          long sinceNanos =
              before == null || isOver(before, nowNanos) ? nowNanos : before.sinceNanos();
          return new Missing(what, cause, sinceNanos, nowNanos, vital);
        });
  }

  /** The owner has what it needs, or does not need it any more. */
  public void met(Object owner) {
    missing.remove(owner);
  }

  private static boolean isOver(Missing it, long nowNanos) {
    return !it.vital() && nowNanos - it.newestNanos() > QUIET_NANOS;
  }

  private boolean isShown(Missing it, long nowNanos) {
    // A single failure is nothing, unless the client still waits for the answer.
    long lastedNanos = (it.vital() ? nowNanos : it.newestNanos()) - it.sinceNanos();
    return !isOver(it, nowNanos) && lastedNanos >= context.config.requestTimeoutNanos();
  }

  /** Whether a request fails at present, for however short a time. */
  boolean isAnyMissing() {
    long nowNanos = context.ticker.read();
    return missing.values().stream().anyMatch(it -> !isOver(it, nowNanos));
  }

  /** Whether something is missing without which the client cannot do its work. */
  public boolean isVitalMissing() {
    long nowNanos = context.ticker.read();
    return missing.values().stream().anyMatch(it -> it.vital() && isShown(it, nowNanos));
  }

  /** A sentence for each, the oldest first. */
  public List<String> sentences() {
    long nowNanos = context.ticker.read();
    List<Missing> shown =
        missing.values().stream()
            .filter(it -> isShown(it, nowNanos))
            .sorted(Comparator.comparingLong(it -> it.sinceNanos() - nowNanos))
            .toList();
    List<String> sentences = new ArrayList<>();
    for (Missing it : shown.subList(0, Math.min(shown.size(), MAX_SENTENCES))) {
      sentences.add(
          "%s has failed for %s: %s"
              .formatted(
                  it.what(),
                  Durations.format(nowNanos - it.sinceNanos()),
                  Causes.message(it.cause())));
    }
    if (shown.size() > MAX_SENTENCES) {
      sentences.add("and " + (shown.size() - MAX_SENTENCES) + " more requests");
    }
    return sentences;
  }
}

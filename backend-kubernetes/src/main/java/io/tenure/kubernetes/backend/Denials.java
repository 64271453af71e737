package io.tenure.kubernetes.backend;

import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import io.tenure.spi.Ticker;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells a missing permission from an API server that is starting. Such a server denies every
 * request until it has read the RoleBindings, which can take minutes in a large cluster. So a verb
 * that has worked before counts as unavailable first. All clients of a backend share an instance.
 * Thread-safe.
 */
final class Denials {
  static final Duration GRACE = Duration.ofMinutes(5);

  private static final int UNAUTHORIZED = 401;

  private final Ticker ticker;
  private final Set<String> worked = ConcurrentHashMap.newKeySet();

  /** By verb. */
  private final Map<String, Series> denied = new ConcurrentHashMap<>();

  /** Denials without a success in between. */
  private record Series(long firstNanos, long lastNanos) {}

  Denials(Ticker ticker) {
    this.ticker = ticker;
  }

  /**
   * Takes the answer to a request.
   *
   * @return the same answer, unless it is a denial that may be temporary
   * @throws StoreException as not done, in that case
   */
  Reply filter(String verb, Reply reply) {
    if (!isDenial(reply)) {
      if (reply.status() < ErrorMapper.TOO_MANY_REQUESTS) {
        worked.add(verb);
        denied.remove(verb);
      }
      return reply;
    }
    long nowNanos = ticker.read();
    Series series =
        denied.merge(
            verb,
            new Series(nowNanos, nowNanos),
            (before, next) ->
                nowNanos - before.lastNanos() > GRACE.toNanos()
                    ? next
                    : new Series(before.firstNanos(), nowNanos));
    if (worked.contains(verb) && nowNanos - series.firstNanos() < GRACE.toNanos()) {
      throw new StoreException(
          Outcome.NOT_DONE,
          reply.text() + ". This has worked before, so the server may be starting");
    }
    return reply;
  }

  /** A starting server's admission plugins also answer 403 while they fill their caches. */
  private static boolean isDenial(Reply reply) {
    return reply.status() == UNAUTHORIZED
        || (reply.status() == ErrorMapper.FORBIDDEN
            && reply.message().matches("(?s).*(cannot \\w+ resource|not yet ready).*"));
  }
}

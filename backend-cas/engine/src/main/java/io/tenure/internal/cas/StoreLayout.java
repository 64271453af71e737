package io.tenure.internal.cas;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.tenure.cas.CasBackend;
import io.tenure.cas.CasDriver.Stored;
import io.tenure.internal.support.ExpiryRule;
import io.tenure.internal.support.ExpiryRule.Sighting;
import io.tenure.internal.support.ExpiryRule.Verdict;
import io.tenure.internal.support.Warnings;
import io.tenure.spi.ClientLog;
import io.tenure.spi.Printable;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sets the store up, and keeps this client away from it during a quarantine.
 *
 * <p>Setup and quarantine follow the same steps. A client that finds no {@link LayoutRecord}, a
 * missing bucket, or a server other than the recorded server writes a pause into the layout record.
 * All clients wait for the length of that pause, and then one of them creates the missing buckets
 * and ends the pause. Clients measure the pause with the {@link ExpiryRule}, as if it were the TTL
 * of a session that is never renewed. So no wall clock is involved, and short-lived clients add up
 * their waits.
 */
final class StoreLayout {
  private static final ClientLog log = ClientLog.of(CasBackend.class);
  private static final long CLOCK_REFRESH_NANOS = Duration.ofMinutes(1).toNanos();
  private static final Duration MIN_NOTED_PROGRESS = Duration.ofMillis(500);
  private static final String QUARANTINE = "quarantine";

  private final Context context;
  private final Requests requests;
  private final Consumer<String> onNotification;
  private final ExpiryRule<String> pauses;
  private final Warnings warnings = new Warnings(CasBackend.class);

  private @Nullable String server;
  private long clockMicros;
  private long clockReadNanos;
  private boolean notifies;

  /**
   * The layout record as this client last read it, or null if the store is not known to be set up
   * and out of quarantine.
   */
  private @Nullable Tagged usable;

  private boolean wasEverUsable;

  /**
   * The key of one bucket that is read together with the layout record when the store is next
   * checked. If this bucket is missing, the store has lost records or has not been set up.
   */
  private String sampleBucket;

  private record Tagged(long tag, LayoutRecord layout) {}

  StoreLayout(Context context, Requests requests, Consumer<String> onNotification) {
    this.context = context;
    this.requests = requests;
    this.onNotification = onNotification;
    this.pauses = new ExpiryRule<>(context.ticker);
    this.sampleBucket = context.keys.buckets().get(0);
  }

  /**
   * Returns the store's time in microseconds: the last time that the server reported, plus the time
   * that has passed since on this process's monotonic clock.
   */
  long storeMicros() {
    return clockMicros + (context.ticker.read() - clockReadNanos) / 1_000;
  }

  /** Tells whether the store wakes waiters, so that they need to poll only as a fallback. */
  boolean notifies() {
    return notifies;
  }

  List<String> problems() {
    return warnings.sentences();
  }

  /**
   * Completes when the store is set up and may be used. During a quarantine, it fails with the
   * outcome {@code NOT_DONE}.
   */
  CompletableFuture<Boolean> prepare() {
    boolean knowsServer =
        server != null && context.ticker.read() - clockReadNanos < CLOCK_REFRESH_NANOS;
    return (knowsServer ? completedFuture(true) : askServer())
        .thenCompose(asked -> usable == null ? check() : completedFuture(true));
  }

  private CompletableFuture<Boolean> askServer() {
    return requests
        .server()
        .thenCompose(
            answer -> {
              String id = Printable.escape(answer.id());
              clockMicros = ChronoUnit.MICROS.between(Instant.EPOCH, answer.time());
              clockReadNanos = context.ticker.read();
              if (server != null && !server.equals(id)) {
                throw requests.reportDataLoss("the server was " + server + " and is now " + id);
              }
              return server != null ? completedFuture(true) : subscribe(id);
            });
  }

  private CompletableFuture<Boolean> subscribe(String id) {
    return requests
        .subscribe(key -> context.lane.execute(() -> onNotification.accept(key)))
        .thenApply(
            subscribed -> {
              notifies = subscribed;
              server = id;
              return true;
            });
  }

  private CompletableFuture<Boolean> check() {
    return requests
        .read(false, Map.of(Keys.LAYOUT, 0L, sampleBucket, 0L))
        .thenCompose(found -> check(found.get(Keys.LAYOUT), found.containsKey(sampleBucket)));
  }

  private CompletableFuture<Boolean> check(@Nullable Stored stored, boolean hasBuckets) {
    Duration own = context.settings.quarantine();
    if (stored == null) {
      boolean mayHaveLostLeases = wasEverUsable || context.settings.quarantinesEmptyStore();
      byte[] first = paused(mayHaveLostLeases ? own : Duration.ZERO).encode();
      return requests
          .create(false, Map.of(Keys.LAYOUT, context.tagged(first)))
          .thenCompose(done -> check());
    }
    LayoutRecord layout = decode(stored);
    if (!layout.server().equals(server) || (!hasBuckets && layout.pause().isEmpty())) {
      return replace(stored.tag(), paused(max(own, layout.quarantine())))
          .thenCompose(done -> check());
    }
    if (layout.pause().isPresent()) {
      return sitOut(stored.tag(), layout, layout.pause().get());
    }
    if (!warnings.sentences().isEmpty()) {
      log.info("the quarantine of {} is over", context.settings.store());
      warnings.clear(QUARANTINE);
    }
    usable = new Tagged(stored.tag(), layout);
    wasEverUsable = true;
    return completedFuture(true);
  }

  private LayoutRecord decode(Stored stored) {
    LayoutRecord layout = LayoutRecord.decode(stored.value());
    if (!layout.buckets().equals(context.keys.counts())) {
      throw new StoreException(
          Outcome.REFUSED,
          ("%s was set up with %s buckets, but this client uses %s. All clients of a store must"
                  + " agree on the setting singleRecord")
              .formatted(context.settings.store(), layout.buckets(), context.keys.counts()));
    }
    return layout;
  }

  private LayoutRecord paused(Duration length) {
    LayoutRecord.Pause pause =
        new LayoutRecord.Pause(context.scheduler.uniqueId(), length, Duration.ZERO);
    return new LayoutRecord(
        context.keys.counts(), requireNonNull(server), length, Optional.of(pause));
  }

  private CompletableFuture<Boolean> sitOut(
      long tag, LayoutRecord layout, LayoutRecord.Pause pause) {
    Settings settings = context.settings;
    boolean isFirstUse =
        pause.length().isZero() && !settings.quarantinesEmptyStore() && !wasEverUsable;
    Duration length = isFirstUse ? Duration.ZERO : max(pause.length(), settings.quarantine());
    if (pauses.observe(QUARANTINE, new Sighting(pause.id(), length, pause.elapsed()))
        == Verdict.DEAD) {
      // The pause is over, so no session from before it is still alive. Those sessions may have
      // recorded a longer quarantine in the layout record. That value is no longer needed, and is
      // replaced by this client's own setting.
      return createBuckets()
          .thenCompose(
              created -> replace(tag, layout.with(settings.quarantine(), Optional.empty())))
          .thenCompose(done -> check());
    }
    Duration elapsed = pauses.silence(QUARANTINE);
    String reason =
        ("%s is in quarantine for %d more seconds, because it is new, has restarted, has failed"
                + " over or has lost records. No lock is granted until every lease that the store"
                + " may have forgotten has ended")
            .formatted(settings.store(), length.minus(elapsed).plusMillis(999).toSeconds());
    warnings.report(QUARANTINE, reason);
    boolean isNews =
        length.compareTo(pause.length()) > 0
            || elapsed.minus(pause.elapsed()).compareTo(MIN_NOTED_PROGRESS) >= 0;
    LayoutRecord noted =
        layout.with(length, Optional.of(new LayoutRecord.Pause(pause.id(), length, elapsed)));
    return (isNews ? replace(tag, noted) : completedFuture(true))
        .thenCompose(done -> failedFuture(new StoreException(Outcome.NOT_DONE, reason)));
  }

  private CompletableFuture<Boolean> createBuckets() {
    byte[] empty = Bucket.EMPTY.encode();
    Map<String, Stored> buckets = new TreeMap<>();
    context.keys.buckets().forEach(key -> buckets.put(key, context.tagged(empty)));
    return requests.create(false, buckets);
  }

  private CompletableFuture<Boolean> replace(long tag, LayoutRecord next) {
    return requests.swap(false, List.of(context.swap(Keys.LAYOUT, tag, next.encode())));
  }

  /**
   * Writes this client's quarantine duration into the layout record before its session is opened,
   * unless a duration at least as long is recorded. After a failover, clients with a shorter
   * setting then also wait until this client's leases have ended.
   */
  CompletableFuture<Boolean> recordQuarantine() {
    Duration own = context.settings.quarantine();
    if (usable != null && usable.layout().quarantine().compareTo(own) >= 0) {
      return completedFuture(true);
    }
    return requests
        .read(false, Map.of(Keys.LAYOUT, 0L))
        .thenCompose(
            found -> {
              Tagged present = requireUsable(found.get(Keys.LAYOUT), 0);
              return present.layout().quarantine().compareTo(own) >= 0
                  ? completedFuture(true)
                  : replace(present.tag(), present.layout().with(own, Optional.empty()))
                      .thenCompose(done -> recordQuarantine());
            });
  }

  long knownTag() {
    return usable == null ? 0 : usable.tag();
  }

  /**
   * Checks the layout record, which is part of every read, because another client may have started
   * a quarantine.
   *
   * @param askedTag the tag of the layout record that this client already had when it sent the
   *     read, or 0. A record that still has this tag is not decoded again
   */
  void verify(@Nullable Stored stored, long askedTag) {
    requireUsable(stored, askedTag);
  }

  private Tagged requireUsable(@Nullable Stored stored, long askedTag) {
    if (usable == null) {
      throw new StoreException(
          Outcome.NOT_DONE, context.settings.store() + " is being checked after a loss of data");
    }
    if (stored == null) {
      throw requests.reportDataLoss("its records have been deleted");
    }
    if (stored.tag() != askedTag) {
      LayoutRecord layout = decode(stored);
      if (layout.pause().isPresent() || !layout.server().equals(server)) {
        throw requests.reportDataLoss("another client has found a new server or missing records");
      }
      usable = new Tagged(stored.tag(), layout);
    }
    return usable;
  }

  /**
   * Remembers a bucket that a read did not find, so that the next check of the store reads this
   * bucket, and recreates the missing buckets if it is still absent.
   */
  void suspectMissing(String bucket) {
    sampleBucket = bucket;
  }

  /** Forgets everything about the server after a loss of data. */
  void reset() {
    server = null;
    usable = null;
    notifies = false;
  }

  private static Duration max(Duration first, Duration second) {
    return first.compareTo(second) > 0 ? first : second;
  }
}

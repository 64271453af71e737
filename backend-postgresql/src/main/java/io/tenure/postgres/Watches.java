package io.tenure.postgres;

import static java.util.stream.Collectors.toSet;

import io.tenure.Subscription;
import io.tenure.spi.ClientLog;
import io.tenure.spi.Detail;
import io.tenure.spi.Entry;
import io.tenure.spi.EntryListener;
import io.tenure.spi.QueueName;
import io.tenure.spi.QueueView;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All watches of a client, and the loop that reads the tables for them and for {@link Expiry}.
 *
 * <p>The loop runs on the connection that also renews the session, in steps so short that no
 * renewal is late. Each step waits for notifications. What has happened is always read from the
 * tables, and everything is read regularly, so a notification only saves time.
 */
final class Watches {
  private static final ClientLog log = ClientLog.of(Watches.class);
  private static final int STEP_MILLIS = 50;
  private static final int RETRY_MILLIS = 200;

  /** An uncontended acquire and its release would otherwise begin and end the listening. */
  private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Requests keeper;
  private final Tables tables;
  private final Expiry expiry;
  private final BooleanSupplier mayListen;
  private final long everyNanos;
  private final Set<EntryWatch> entries = ConcurrentHashMap.newKeySet();
  private final Set<QueueWatch> queues = ConcurrentHashMap.newKeySet();

  /** Watches that have not looked yet. */
  private final Set<Subscription> fresh = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean running = new AtomicBoolean();
  private final Notifications notifications = new Notifications();
  private volatile boolean closed;
  private volatile long lookedAtNanos = System.nanoTime();

  // The rest belongs to the keeper's thread.
  private long usedAtNanos;

  /** Short after news: a watch that begins now may have missed it, and looks at the next step. */
  private int stepMillis = STEP_MILLIS;

  /**
   * Starts nothing yet.
   *
   * @param keeper has one thread and one connection
   * @param mayListen false while the keeper's connection is shared with others
   * @param every how often to look at everything
   */
  Watches(
      Requests keeper, Tables tables, Expiry expiry, BooleanSupplier mayListen, Duration every) {
    this.keeper = keeper;
    this.tables = tables;
    this.expiry = expiry;
    this.mayListen = mayListen;
    this.everyNanos = every.toNanos();
  }

  Subscription entry(PostgresSession session, Entry entry, boolean own, EntryListener listener) {
    EntryWatch watch = new EntryWatch(session, entry, own, listener, entries);
    entries.add(watch);
    return begin(watch);
  }

  Subscription queue(QueueName queue, Detail detail, Consumer<QueueView> onView) {
    QueueWatch watch = new QueueWatch(queue, detail, onView, queues);
    queues.add(watch);
    return begin(watch);
  }

  private Subscription begin(Subscription watch) {
    fresh.add(watch);
    start();
    return watch;
  }

  /** Tells whether the keeper's connection receives notifications, and so must not be returned. */
  boolean isListening() {
    return notifications.isListening();
  }

  private boolean hasWatches() {
    return !entries.isEmpty() || !queues.isEmpty();
  }

  private boolean hasWork() {
    return !closed && (hasWatches() || expiry.hasQuestion());
  }

  /** Starts the loop unless it runs. The loop ends by itself when it has nothing to follow. */
  void start() {
    if (running.compareAndSet(false, true)) {
      next();
    }
  }

  /** Takes a connection only if there is something to do with it, since it may be a pool's. */
  private void next() {
    long nowNanos = System.nanoTime();
    if (keeper.isClosed() || !(hasWork() || isListening())) {
      fresh.retainAll(watches());
      running.set(false);
      if (hasWork()) {
        start();
      }
    } else if (isListening()
        || (hasWatches() && (mayListen.getAsBoolean() || !fresh.isEmpty() || isDue(nowNanos)))
        || expiry.isDue(nowNanos)) {
      keeper.ask((Requests.IdempotentWork<Boolean>) this::step).whenComplete(this::stepped);
    } else {
      nextAfter(Math.min(STEP_MILLIS, TimeUnit.NANOSECONDS.toMillis(everyNanos)));
    }
  }

  private Set<Subscription> watches() {
    return Stream.concat(entries.stream(), queues.stream()).collect(toSet());
  }

  private void stepped(@Nullable Boolean done, @Nullable Throwable error) {
    if (error == null) {
      next();
    } else {
      log.debug("PostgreSQL's tables cannot be watched; trying again", error);
      nextAfter(RETRY_MILLIS);
    }
  }

  private void nextAfter(long millis) {
    CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run)
        .execute(this::next);
  }

  private boolean isDue(long nowNanos) {
    return nowNanos - lookedAtNanos >= everyNanos;
  }

  /** Its reads give up soon on a lock, so that maintenance of a table delays no renewal. */
  private boolean step(Db patient) throws SQLException {
    Db db = patient.impatient();
    long nowNanos = System.nanoTime();
    if (hasWatches()) {
      usedAtNanos = nowNanos;
    }
    boolean listens = !closed && mayListen.getAsBoolean() && nowNanos - usedAtNanos <= LINGER_NANOS;
    boolean mayHaveMissed = listens && notifications.listen(db.connection());
    if (!listens) {
      notifications.stop(db.connection());
    }
    Set<Subscription> added = Set.copyOf(fresh);
    added.forEach(fresh::remove);
    try {
      if (hasWork() && (mayHaveMissed || isDue(nowNanos) || expiry.isDue(nowNanos))) {
        lookedAtNanos = nowNanos;
        read(db, any -> true, any -> true, question(nowNanos));
      } else {
        read(db, added::contains, added::contains, Optional.empty());
      }
    } catch (SQLException | RuntimeException e) {
      fresh.addAll(added);
      throw e;
    }
    if (listens) {
      awaitNews(db);
    }
    return true;
  }

  private Optional<Expiry.Question> question(long nowNanos) {
    return expiry.isDue(nowNanos) ? Optional.of(expiry.ask(nowNanos)) : Optional.empty();
  }

  private void awaitNews(Db db) throws SQLException {
    Set<String> news = Notifications.await(db.connection(), stepMillis);
    stepMillis = news.isEmpty() ? Math.min(2 * stepMillis, STEP_MILLIS) : 1;
    if (!news.isEmpty()) {
      read(
          db,
          watch -> news.contains(watch.news()),
          watch -> news.stream().anyMatch(one -> one.endsWith(" " + watch.queue)),
          Optional.empty());
    }
  }

  private void read(
      Db db,
      Predicate<EntryWatch> whichEntries,
      Predicate<QueueWatch> whichQueues,
      Optional<Expiry.Question> question)
      throws SQLException {
    List<EntryWatch> someEntries = entries.stream().filter(whichEntries).toList();
    List<QueueWatch> someQueues = queues.stream().filter(whichQueues).toList();
    if (someEntries.isEmpty() && someQueues.isEmpty() && question.isEmpty()) {
      return;
    }
    Optional<Look> found =
        tables.ifPresent(
            db,
            Optional.empty(),
            inSchema -> Optional.of(Look.take(inSchema, someEntries, someQueues, question)));
    Look look = found.orElseGet(() -> new Look(List.of(), Map.of(), List.of()));
    question.ifPresent(asked -> expiry.seen(asked, look.sessions()));
    for (int i = 0; i < someQueues.size(); i++) {
      someQueues.get(i).seen(look.view(i));
    }
    if (found.isPresent()) {
      report(db, someEntries, look.entries());
    } else {
      StoreException dropped = new StoreException(Outcome.STORE_REGRESSED, Failures.DROPPED);
      someEntries.forEach(watch -> watch.fail(dropped));
    }
  }

  /** A watch whose session is in another history looks again after the session has moved. */
  private void report(Db db, List<EntryWatch> watches, List<Row> rows) throws SQLException {
    Map<PostgresSession, List<EntryWatch>> behind = new HashMap<>();
    for (int i = 0; i < watches.size(); i++) {
      EntryWatch watch = watches.get(i);
      if (!watch.seen(rows.get(i))) {
        behind.computeIfAbsent(watch.session, any -> new ArrayList<>()).add(watch);
      }
    }
    for (Map.Entry<PostgresSession, List<EntryWatch>> session : behind.entrySet()) {
      try {
        session.getKey().resume(db);
        fresh.addAll(session.getValue());
      } catch (StoreException e) {
        db.rollBack();
        session.getValue().forEach(watch -> watch.fail(e));
      }
    }
  }

  /** Ends all watches without a report. */
  void close() {
    closed = true;
    entries.clear();
    queues.clear();
    if (running.get() && isListening()) {
      keeper.ask((Requests.IdempotentWork<Boolean>) this::step);
    }
  }
}

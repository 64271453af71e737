package io.tenure.postgres;

import io.tenure.Subscription;
import io.tenure.spi.ClientLog;
import io.tenure.spi.Detail;
import io.tenure.spi.Entry;
import io.tenure.spi.EntryListener;
import io.tenure.spi.QueueName;
import io.tenure.spi.QueueView;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * All watches of a client. While there are any, it waits for notifications on the connection that
 * also renews the session, in steps so short that no renewal is late. What has happened is always
 * read from the tables, and all of them are read regularly: a notification only saves time.
 */
final class Watches {
  private static final ClientLog log = ClientLog.of(Watches.class);
  private static final int STEP_MILLIS = 50;

  /** An uncontended acquire and its release would otherwise begin and end the listening. */
  private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final Executor LATER =
      CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS, Runnable::run);

  private final Requests keeper;
  private final Tables tables;
  private final boolean listens;
  private final long everyNanos;
  private final Set<EntryWatch> entries = ConcurrentHashMap.newKeySet();
  private final Set<QueueWatch> queues = ConcurrentHashMap.newKeySet();

  /** Watches that have not looked yet. */
  private final Set<Subscription> fresh = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean follows = new AtomicBoolean();
  private volatile boolean closed;

  // The rest belongs to the keeper's thread.
  private final Notifications notifications = new Notifications();
  private long lookedAtNanos;
  private long usedAtNanos;

  /** Short after news: a watch that begins now may have missed it, and looks at the next step. */
  private int stepMillis = STEP_MILLIS;

  /**
   * Starts nothing yet.
   *
   * @param keeper has one thread and one connection
   * @param listens false to look only regularly, behind a pooler that shares its connections
   * @param every how often to look at everything
   */
  Watches(Requests keeper, Tables tables, boolean listens, Duration every) {
    this.keeper = keeper;
    this.tables = tables;
    this.listens = listens;
    this.everyNanos = every.toNanos();
  }

  Subscription entry(long session, Entry entry, boolean own, EntryListener listener) {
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
    follow();
    return watch;
  }

  /** The sessions of the entries that are watched. */
  Long[] sessions() {
    return entries.stream()
        .map(watch -> watch.entry.locator())
        .filter(locator -> !locator.isEmpty())
        .map(Long::valueOf)
        .distinct()
        .toArray(Long[]::new);
  }

  private boolean isIdle() {
    return entries.isEmpty() && queues.isEmpty();
  }

  private void follow() {
    if (follows.compareAndSet(false, true)) {
      step();
    }
  }

  private void step() {
    keeper
        .ask(this::look)
        .whenComplete(
            (goesOn, error) -> {
              if (error != null) {
                log.debug("PostgreSQL's entries cannot be watched; trying again", error);
                LATER.execute(this::again);
              } else if (goesOn) {
                again();
              } else {
                follows.set(false);
                if (!isIdle()) {
                  follow();
                }
              }
            });
  }

  /** Ends with the client, which has closed all watches. */
  private void again() {
    if (keeper.isClosed()) {
      follows.set(false);
    } else {
      step();
    }
  }

  /** One step; false if nothing was watched for a while. */
  private boolean look(Connection connection) throws SQLException {
    long nowNanos = System.nanoTime();
    if (!isIdle()) {
      usedAtNanos = nowNanos;
    } else if (closed || nowNanos - usedAtNanos > LINGER_NANOS) {
      notifications.stop(connection);
      return false;
    }
    boolean begins = listens && notifications.listen(connection);
    if (begins || nowNanos - lookedAtNanos >= everyNanos) {
      fresh.clear();
      read(connection, entries, queues);
      lookedAtNanos = nowNanos;
    } else {
      lookAtFresh(connection);
    }
    Set<String> news = await(connection);
    if (!news.isEmpty()) {
      read(
          connection,
          entries.stream().filter(watch -> news.contains(watch.news())).toList(),
          queues.stream()
              .filter(watch -> news.stream().anyMatch(one -> one.endsWith(" " + watch.queue)))
              .toList());
    }
    return true;
  }

  private void lookAtFresh(Connection connection) throws SQLException {
    Set<Subscription> some = Set.copyOf(fresh);
    some.forEach(fresh::remove);
    read(
        connection,
        entries.stream().filter(some::contains).toList(),
        queues.stream().filter(some::contains).toList());
  }

  private Set<String> await(Connection connection) throws SQLException {
    if (listens) {
      Set<String> news = Notifications.await(connection, stepMillis);
      stepMillis = news.isEmpty() ? Math.min(2 * stepMillis, STEP_MILLIS) : 1;
      return news;
    }
    try {
      TimeUnit.NANOSECONDS.sleep(Math.min(everyNanos, TimeUnit.MILLISECONDS.toNanos(STEP_MILLIS)));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Set.of();
  }

  private void read(
      Connection connection, Collection<EntryWatch> entries, Collection<QueueWatch> queues)
      throws SQLException {
    List<EntryWatch> some = new ArrayList<>(entries);
    if (!some.isEmpty()) {
      List<Row> rows = Entries.look(connection, some);
      for (int i = 0; i < some.size(); i++) {
        some.get(i).seen(rows.get(i));
      }
    }
    for (QueueWatch watch : queues) {
      watch.seen(
          tables.exist(connection)
              ? Entries.read(connection, watch.queue, watch.detail)
              : Entries.NONE);
    }
  }

  /** Ends all watches without a report. */
  void close() {
    entries.clear();
    queues.clear();
    closed = true;
    if (listens && follows.get()) {
      keeper.ask(this::look);
    }
  }
}

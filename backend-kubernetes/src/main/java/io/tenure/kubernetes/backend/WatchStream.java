package io.tenure.kubernetes.backend;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tenure.Subscription;
import io.tenure.internal.kubernetes.Json;
import io.tenure.spi.ClientLog;
import io.tenure.spi.StoreException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client's only watch, on the store's Lease, as long as anything follows it.
 *
 * <p>It begins again every minute with a read, since the API server keeps silent if it is asked for
 * changes after a version that it has lost, and a connection may die without a word.
 */
final class WatchStream {
  private static final ClientLog log = ClientLog.of(WatchStream.class);
  private static final Duration LONGEST = Duration.ofSeconds(55);
  private static final long OVERDUE_MILLIS = LONGEST.plusSeconds(10).toMillis();
  private static final long AFTER_FAILURE_MILLIS = 500;

  /** Locks are often taken again and again. */
  private static final long UNUSED_MILLIS = 1_000;

  private final ApiServer server;
  private final String name;
  private final SnapshotCache cache;

  @GuardedBy("this")
  private int followers;

  /** Grows with each watch; timers and events of earlier ones are ignored. */
  @GuardedBy("this")
  private int round;

  @GuardedBy("this")
  private boolean running;

  @GuardedBy("this")
  private boolean closed;

  @GuardedBy("this")
  private @Nullable WatchEvents events;

  WatchStream(ApiServer server, String name, SnapshotCache cache) {
    this.server = server;
    this.name = name;
    this.cache = cache;
    restartAfterRegression();
  }

  /** The present watch would wait for a version that the cluster is far from. */
  private void restartAfterRegression() {
    cache
        .regressions()
        .mark()
        .epoch()
        .end()
        .thenRun(
            () -> {
              restartAfterRegression();
              restart();
            });
  }

  /** Like {@link SnapshotCache#follow}, with changes by others. */
  Subscription follow(Consumer<Snapshot> onSnapshot) {
    Subscription following = cache.follow(onSnapshot);
    synchronized (this) {
      followers++;
      if (!running && !closed) {
        running = true;
        int mine = ++round;
        Snapshot known = cache.newest();
        if (known.exists()) {
          watch(mine, known.version());
        } else {
          after(0, () -> read(mine));
        }
      }
    }
    return new Subscription() {
      private boolean over;

      @Override
      public void close() {
        following.close();
        synchronized (WatchStream.this) {
          if (!over && --followers == 0) {
            after(UNUSED_MILLIS, WatchStream.this::stopUnused);
          }
          over = true;
        }
      }
    };
  }

  /** Tells whether the changes of other clients arrive without being asked for. */
  synchronized boolean isRunning() {
    return running;
  }

  /** Begins again, since an unanswered request suggests that connections are dead. */
  void restart() {
    int present;
    synchronized (this) {
      present = round;
    }
    again(present);
  }

  private void again(int which) {
    int mine;
    synchronized (this) {
      if (which != round || !running) {
        return;
      }
      mine = ++round;
      stopEvents();
    }
    read(mine);
  }

  private void read(int mine) {
    cache
        .list()
        .whenComplete(
            (version, error) -> {
              if (error != null) {
                // A server that fills its memory refuses lists, but answers this.
                cache.read();
                after(AFTER_FAILURE_MILLIS, () -> again(mine));
                return;
              }
              synchronized (this) {
                if (mine == round && running) {
                  watch(mine, version);
                }
              }
            });
  }

  @GuardedBy("this")
  private void watch(int mine, long version) {
    long begunNanos = System.nanoTime();
    events =
        server.watch(
            name,
            version,
            LONGEST,
            event -> onEvent(mine, event),
            () -> {
              boolean early =
                  System.nanoTime() - begunNanos
                      < TimeUnit.MILLISECONDS.toNanos(AFTER_FAILURE_MILLIS);
              after(early ? AFTER_FAILURE_MILLIS : 0, () -> again(mine));
            });
    after(OVERDUE_MILLIS, () -> again(mine));
  }

  private void onEvent(int mine, Map<String, Object> event) {
    Map<String, Object> lease = Json.object(event, "object");
    try {
      switch (Json.text(event, "type")) {
        case "ADDED", "MODIFIED" -> cache.publish(Snapshot.of(lease));
        case "DELETED" -> cache.publish(Snapshot.missing(Reply.version(lease)));
        default -> {
          // The version is too old, or the watch was refused.
          log.debug("the watch on the Lease {} begins again: {}", name, event);
          after(AFTER_FAILURE_MILLIS, () -> again(mine));
        }
      }
    } catch (StoreException e) {
      log.warn("a change of the Lease {} is ignored", name, e);
    }
  }

  private synchronized void stopUnused() {
    if (followers == 0) {
      stop();
    }
  }

  @GuardedBy("this")
  private void stop() {
    running = false;
    round++;
    stopEvents();
  }

  @GuardedBy("this")
  private void stopEvents() {
    if (events != null) {
      events.close();
      events = null;
    }
  }

  /** On the timer's own thread, since no task blocks and most find nothing to do. */
  private static void after(long millis, Runnable task) {
    CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run).execute(task);
  }

  /** Ends the watch; it does not begin again. */
  synchronized void close() {
    closed = true;
    stop();
  }
}

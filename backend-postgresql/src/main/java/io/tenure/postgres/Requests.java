package io.tenure.postgres;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tenure.spi.ClientLog;
import io.tenure.spi.RequestTimeouts;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Runs requests on a few threads with a connection each. Threads and connections exist only while
 * there are requests, and a while longer.
 */
final class Requests {
  private static final ClientLog log = ClientLog.of(Requests.class);
  private static final long IDLE_SECONDS = 10;

  /** So that a late answer still finds its connection. */
  private static final int EXTRA_MILLIS = 500;

  private final Connector connector;
  private final boolean returned;
  private final boolean listens;
  private final int maxThreads;
  private final ThreadFactory threads;
  private final Duration timeout;
  private final RequestTimeouts timeouts;

  /** Threads that wait for a connection, and how many connections they have got so far. */
  private final AtomicInteger opening = new AtomicInteger();

  private final AtomicLong obtained = new AtomicLong();

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();

  @GuardedBy("lock")
  private final Queue<Request<?>> waiting = new ArrayDeque<>();

  /** Threads that take requests. */
  @GuardedBy("lock")
  private int running;

  /** Threads whose connection is not closed yet. */
  @GuardedBy("lock")
  private int alive;

  /**
   * Wakes the threads that wait for a request, the one that worked last first: its connection has
   * the warm caches, and the others end if they are not needed.
   */
  @GuardedBy("lock")
  private final Deque<Condition> idle = new ArrayDeque<>();

  @GuardedBy("lock")
  private boolean closed;

  private volatile boolean failing;

  /** What to do with a connection. */
  interface Work<T> {
    T run(Connection connection) throws SQLException;
  }

  /**
   * Work that may be repeated if its connection turns out to be dead. It skips the check of an idle
   * connection, for which the driver waits a millisecond.
   */
  interface IdempotentWork<T> extends Work<T> {}

  /** A request, which is sent unless it has timed out before. */
  private record Request<T>(Work<T> work, CompletableFuture<T> answer, AtomicBoolean taken) {}

  /**
   * Starts nothing yet.
   *
   * @param listens whether the connections get notifications, and are kept though they are lent
   */
  Requests(
      Connector connector,
      boolean listens,
      int maxThreads,
      ThreadFactory threads,
      Duration timeout) {
    this.connector = connector;
    this.listens = listens;
    this.returned = !listens && connector.isLent();
    this.maxThreads = maxThreads;
    this.threads = threads;
    this.timeout = timeout;
    // Before the core's, which has a less useful message.
    this.timeouts = new RequestTimeouts(timeout.multipliedBy(9).dividedBy(10));
  }

  <T> CompletableFuture<T> ask(Work<T> work) {
    Request<T> request =
        new Request<>(work, timeouts.limit(new CompletableFuture<>()), new AtomicBoolean());
    long obtainedBefore = obtained.get();
    CompletableFuture<T> answer =
        request.answer.handle(
            (value, error) -> {
              if (error == null) {
                failing = false;
                return value;
              }
              StoreException failure = failure(error, request, obtainedBefore);
              if (!(failure instanceof NoConnectionException)) {
                failing = true;
              }
              throw failure;
            });
    add(request);
    return answer;
  }

  private void add(Request<?> request) {
    lock.lock();
    try {
      if (closed) {
        request.answer.completeExceptionally(
            new StoreException(Outcome.NOT_DONE, "the connection to PostgreSQL is closed"));
        return;
      }
      waiting.add(request);
      if (!idle.isEmpty()) {
        idle.pop().signal();
      } else if (running < maxThreads) {
        running++;
        alive++;
        threads.newThread(this::work).start();
      }
    } finally {
      lock.unlock();
    }
  }

  private StoreException failure(Throwable cause, Request<?> request, long obtainedBefore) {
    if (cause instanceof StoreException known) {
      return known;
    }
    if (!request.taken.compareAndSet(false, true)) {
      return new StoreException(Outcome.UNKNOWN, "PostgreSQL: " + cause.getMessage(), cause);
    }
    if (cause instanceof RuntimeException || cause instanceof Error) {
      return new StoreException(
          Outcome.NOT_DONE, "getting a connection from " + connector + " failed: " + cause, cause);
    }
    // Blame the pool only if it failed or stalled, and not for a wait behind other requests.
    boolean starved =
        cause instanceof SQLException || (opening.get() > 0 && obtained.get() == obtainedBefore);
    return connector.isLent() && starved
        ? new NoConnectionException(
            "the DataSource gave no connection in time: if its pool is exhausted, by transactions"
                + " that wait for this lock for example, acquire the lock before the transaction"
                + " begins, or enlarge the pool",
            cause)
        : new StoreException(
            Outcome.NOT_DONE,
            "no connection to PostgreSQL was free within " + timeout.toMillis() + " ms",
            cause);
  }

  /** A connection, and what it had before: not every pool restores that for its next user. */
  private record Opened(Connection connection, boolean autoCommit, int networkMillis) {
    static Opened of(Connection connection) throws SQLException {
      try {
        return new Opened(connection, connection.getAutoCommit(), connection.getNetworkTimeout());
      } catch (SQLException e) {
        connection.close();
        throw e;
      }
    }

    void close() {
      try (connection) {
        connection.setNetworkTimeout(Runnable::run, networkMillis);
        connection.setAutoCommit(autoCommit);
      } catch (SQLException e) {
        log.debug("a connection to PostgreSQL was lost before it was closed", e);
      }
    }
  }

  /** The life of a thread. */
  private void work() {
    Optional<Opened> connection = Optional.empty();
    for (Optional<Request<?>> next = next(); next.isPresent(); next = next()) {
      connection = run(next.get(), connection);
    }
    try {
      connection.ifPresent(Opened::close);
    } finally {
      lock.lock();
      try {
        alive--;
        ended.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  /** Waits for a request; empty if the thread is not needed any more. */
  private Optional<Request<?>> next() {
    lock.lock();
    try {
      awaitRequest();
      Optional<Request<?>> next = Optional.ofNullable(waiting.poll());
      if (next.isEmpty()) {
        running--;
      }
      return next;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void awaitRequest() {
    long leftNanos = TimeUnit.SECONDS.toNanos(IDLE_SECONDS);
    Condition needed = lock.newCondition();
    try {
      while (waiting.isEmpty() && !closed && leftNanos > 0) {
        idle.push(needed);
        try {
          leftNanos = needed.awaitNanos(leftNanos);
        } finally {
          idle.remove(needed);
        }
      }
    } catch (InterruptedException e) {
      log.debug("a thread of the PostgreSQL backend was interrupted", e);
    }
  }

  /** Returns the connection for the next request, if it can be used again. */
  private <T> Optional<Opened> run(Request<T> request, Optional<Opened> present) {
    if (request.answer.isDone()) {
      return present;
    }
    Optional<Opened> used = present;
    boolean sent = false;
    boolean keeps = !returned;
    try {
      used = request.work instanceof IdempotentWork ? present : present.filter(this::isOpen);
      Opened opened = used.isPresent() ? used.get() : open();
      used = Optional.of(opened);
      if (request.taken.compareAndSet(false, true)) {
        sent = true;
        request.answer.complete(request.work.run(opened.connection));
      }
    } catch (SQLException e) {
      // A pool's own timeout is handled like ours, unless it names a failure to connect.
      boolean exhausted =
          used.isEmpty() && e instanceof SQLTransientConnectionException && e.getCause() == null;
      request.answer.completeExceptionally(exhausted ? e : Failures.of(e, sent));
      used = used.filter(Requests::rollBack);
      // The server's name may lead to the primary next time.
      keeps &= !Failures.isStandby(e);
    } catch (RuntimeException | Error e) {
      request.answer.completeExceptionally(e);
      used = used.filter(Requests::rollBack);
    }
    if (!keeps) {
      used.ifPresent(Opened::close);
      return Optional.empty();
    }
    return used;
  }

  /** A connection that listens is not checked: it would lose its notifications. */
  private boolean isOpen(Opened opened) {
    try {
      if (!listens) {
        Notifications.checkOpen(opened.connection);
      }
      return true;
    } catch (SQLException e) {
      log.debug("the server has ended a connection", e);
      opened.close();
      return false;
    }
  }

  private Opened open() throws SQLException {
    Opened opened;
    opening.incrementAndGet();
    try {
      opened = Opened.of(connector.open(timeout));
      obtained.incrementAndGet();
    } finally {
      opening.decrementAndGet();
    }
    Connection connection = opened.connection;
    try {
      connection.setAutoCommit(true);
      connection.setNetworkTimeout(Runnable::run, (int) timeout.toMillis() + EXTRA_MILLIS);
      return opened;
    } catch (SQLException | RuntimeException e) {
      opened.close();
      throw e;
    }
  }

  /** Ends a transaction that has failed; false if the connection is lost. */
  private static boolean rollBack(Opened opened) {
    try (Statement statement = opened.connection.createStatement()) {
      statement.execute("ROLLBACK");
      return true;
    } catch (SQLException e) {
      log.debug("a connection to PostgreSQL is lost", e);
      opened.close();
      return false;
    }
  }

  /** Whether the last request failed, apart from those for which the pool had no connection. */
  boolean isFailing() {
    return failing;
  }

  boolean isClosed() {
    lock.lock();
    try {
      return closed;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits until all connections are closed or returned, since the application may close its pool
   * next.
   *
   * @return how much of the time is left
   */
  long awaitEnd(long boundNanos) throws InterruptedException {
    long leftNanos = boundNanos;
    lock.lock();
    try {
      while (alive > 0 && leftNanos > 0) {
        leftNanos = ended.awaitNanos(leftNanos);
      }
    } finally {
      lock.unlock();
    }
    return leftNanos;
  }

  /** Ends the threads and their connections after the requests that wait. Does not block. */
  void close() {
    lock.lock();
    try {
      closed = true;
      idle.forEach(Condition::signal);
    } finally {
      lock.unlock();
    }
  }
}

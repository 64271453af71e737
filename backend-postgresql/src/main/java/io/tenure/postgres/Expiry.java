package io.tenure.postgres;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.toMap;

import io.tenure.internal.support.ExpiryRule;
import io.tenure.internal.support.Warnings;
import io.tenure.postgres.ExpiryQueries.SessionRow;
import io.tenure.spi.ClientLog;
import io.tenure.spi.QueueName;
import io.tenure.spi.Ticker;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Ends the sessions of dead clients, because PostgreSQL expires nothing. {@link ExpiryRule} decides
 * which sessions are dead.
 *
 * <p>A client observes the sessions that it waits for, and those whose entries or cells it has
 * read. Only an occasional sweep reads all sessions. The rows arrive with the regular look of
 * {@link Watches}, so observing costs no further round trip. Thread-safe.
 */
final class Expiry {
  private static final ClientLog log = ClientLog.of(Expiry.class);

  /** The failover bound allows 3 seconds beyond the TTL, and this interval takes half of them. */
  static final Duration LOOK_EVERY = Duration.ofMillis(1_500);

  /** The interval while an enqueue waits for the end of a session. */
  private static final Duration LOOK_SOON = Duration.ofMillis(200);

  private final Requests requests;
  private final Tables tables;
  private final Blockers blockers;
  private final ExpiryRule<Long> rule = new ExpiryRule<>(Ticker.system());

  /** Sessions that nobody waits for. They stay here only while they seem to be late. */
  private final Set<Long> followed = ConcurrentHashMap.newKeySet();

  /** The queues in which each late session was found, until it is renewed or has ended. */
  private final Map<Long, Set<QueueName>> blocking = new ConcurrentHashMap<>();

  /** The enqueues that wait, and the sessions that they wait for. */
  private final Map<CompletableFuture<Boolean>, Set<Long>> enqueues = new ConcurrentHashMap<>();

  /** Dead sessions with an attempt that is queued or running. */
  private final Set<Long> ending = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean sweep = new AtomicBoolean();
  private final AtomicLong dueNanos = new AtomicLong(System.nanoTime() + LOOK_EVERY.toNanos());
  private volatile Map<Long, SessionRow> latest = Map.of();

  /** Completes after the last queued attempt. Only the keeper's thread uses it. */
  private CompletableFuture<Boolean> attempts = completedFuture(true);

  /** What one look asks for, besides the sessions ahead of this client's entries. */
  record Question(Set<Long> followed, boolean sweep) {
    static final Question NONE = new Question(Set.of(), false);
  }

  Expiry(Requests requests, Tables tables, Warnings warnings) {
    this.requests = requests;
    this.tables = tables;
    this.blockers = new Blockers(warnings);
  }

  /** Includes sessions in the next look. */
  void follow(Set<Long> sessions) {
    followed.addAll(sessions);
  }

  /** Includes all sessions that seem to be late in the next look. */
  void sweep() {
    sweep.set(true);
  }

  /** Tells whether there is a reason to look although nothing is watched. */
  boolean hasQuestion() {
    return sweep.get() || !followed.isEmpty();
  }

  boolean isDue(long nowNanos) {
    return nowNanos - dueNanos.get() >= 0;
  }

  private void lookWithin(Duration time) {
    long atNanos = System.nanoTime() + time.toNanos();
    dueNanos.updateAndGet(due -> due - atNanos < 0 ? due : atNanos);
  }

  /** Begins a look, whose rows go to {@link #seen}. */
  Question ask(long nowNanos) {
    dueNanos.set(nowNanos + LOOK_EVERY.toNanos());
    return new Question(Set.copyOf(followed), sweep.getAndSet(false));
  }

  /** Takes the rows of a look. Runs on the keeper's thread. */
  void seen(Question question, List<SessionRow> rows) {
    Map<Long, SessionRow> present = rows.stream().collect(toMap(SessionRow::id, row -> row));
    latest = present;
    followed.removeAll(question.followed());
    rule.retainAll(present.keySet());
    Set<Long> dead = new HashSet<>();
    for (SessionRow row : rows) {
      if (rule.observe(row.id(), row.sighting()) == ExpiryRule.Verdict.DEAD || row.ended()) {
        dead.add(row.id());
        expireInTurn(row);
      } else {
        rule.remaining(row.id()).ifPresent(this::lookWithin);
      }
      if (row.isSuspect() || dead.contains(row.id())) {
        followed.add(row.id());
      }
    }
    blockers.retainAll(dead);
    Set<Long> settled = new HashSet<>(question.followed());
    rows.stream().filter(SessionRow::isLate).forEach(row -> settled.remove(row.id()));
    blocking.keySet().removeAll(settled);
    rows.stream().filter(SessionRow::ended).forEach(row -> settled.add(row.id()));
    enqueues.forEach(
        (enqueue, late) -> {
          if (settled.containsAll(late)) {
            enqueue.complete(true);
          } else {
            followed.addAll(late);
            lookWithin(LOOK_SOON);
          }
        });
  }

  /** Sessions are ended one at a time, so that they cannot occupy all of the client's threads. */
  private void expireInTurn(SessionRow dead) {
    if (ending.add(dead.id())) {
      attempts =
          attempts
              .thenCompose(previous -> requests.ask(db -> expire(db, dead)))
              .handle(
                  (gone, error) -> {
                    if (error != null) {
                      log.debug("session {} cannot be ended yet", dead.id(), error);
                    }
                    return ending.remove(dead.id());
                  });
    }
  }

  private boolean expire(Db db, SessionRow dead) throws SQLException {
    return tables.ifPresent(
        db.impatient(),
        true,
        inSchema -> {
          boolean gone = ExpiryQueries.expire(inSchema, dead);
          if (!gone) {
            blockers.terminate(inSchema, dead).ifPresent(this::lookWithin);
          }
          return gone;
        });
  }

  /**
   * Waits until sessions that seem to be dead have ended or are renewed. A single attempt to
   * acquire their lock would otherwise end at once, and if there were only such attempts, nothing
   * would ever end the sessions.
   *
   * @return whether that has happened in time; never fails
   */
  CompletableFuture<Boolean> awaitEnd(Set<Long> late, Set<QueueName> queues, Duration patience) {
    for (Long session : late) {
      blocking.computeIfAbsent(session, any -> ConcurrentHashMap.newKeySet()).addAll(queues);
    }
    CompletableFuture<Boolean> settled = new CompletableFuture<>();
    enqueues.put(settled, late);
    followed.addAll(late);
    lookWithin(Duration.ZERO);
    return settled
        .completeOnTimeout(false, patience.toNanos(), TimeUnit.NANOSECONDS)
        .whenComplete((result, error) -> enqueues.remove(settled));
  }

  /** Returns how long it may take to end the late sessions of a queue, including a reserve. */
  Duration pending(QueueName queue, Duration reserve) {
    return latest.values().stream()
        .filter(row -> blocking.getOrDefault(row.id(), Set.of()).contains(queue))
        .map(row -> reserve.plus(row.ttl()))
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /** Notes in the tables for how long late sessions have been silent, for the next client. */
  CompletableFuture<Boolean> handOver(Requests keeper) {
    if (latest.values().stream().noneMatch(SessionRow::isLate)) {
      return completedFuture(false);
    }
    // On the keeper's thread, the rows and the rule cannot be in the middle of a change.
    return keeper.ask(
        (Requests.IdempotentWork<Boolean>)
            db -> tables.ifPresent(db.impatient(), false, this::noteSilence));
  }

  private boolean noteSilence(Db db) throws SQLException {
    for (SessionRow row : latest.values()) {
      if (row.isLate()) {
        ExpiryQueries.noteSilence(db, row, rule.silence(row.id()));
      }
    }
    return true;
  }
}

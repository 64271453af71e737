package io.tenure.internal.recipe;

import io.tenure.Candidate;
import io.tenure.CoordinationEvent;
import io.tenure.Standing;
import io.tenure.internal.execution.Durations;
import io.tenure.internal.execution.FallbackThread;
import io.tenure.internal.execution.Identity;
import io.tenure.internal.queue.Contender;
import io.tenure.internal.queue.QueueContext;
import io.tenure.spi.Scheduler;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;

/*
 * How does the fittest candidate come to lead? Each one publishes its fitness with its entry. The
 * fittest of those that wait asks to pass another one, by naming that entry in its own: first the
 * first waiter, which enters the queue again at the end, and then the leader, which resigns. Only a
 * live process can ask, so no place is given up for a dead one. A request that is lost or late
 * changes who leads, but never how many.
 */

/**
 * Polls a user's fitness function for one candidate, keeps it out of the queue while it is not fit,
 * and lets fitter ones pass. Belongs to the lane.
 */
final class Fitness {
  /** The keys of a candidate's metadata: its fitness, and the revision of the entry to pass. */
  static final String VALUE = "fitness";

  static final String ASKS = "asks";

  /** How many TTLs a leader is left alone by fitter candidates. */
  private static final int TERM_TTLS = 3;

  private static final long IDLE_SECONDS = 5;

  private final QueueContext context;
  private final QueuedLatch latch;
  private final Candidacy candidacy;
  private final IntSupplier function;
  private final Contender.Terms terms;
  private final FallbackThread thread;
  private final Executor userCode;
  private Scheduler.Cancellable nextPoll = () -> {};
  private Scheduler.Cancellable overdue = () -> {};
  private volatile boolean closed;
  private List<Candidate> queue = List.of();

  /** The newest result, 0 while the candidate is not fit; and why it is not. */
  private int value;

  private String problem = "";

  /** The entry that this candidate should pass, and since when; 0 for none. */
  private long ahead;

  private long aheadSinceNanos;

  Fitness(
      QueueContext context,
      Contender.Terms terms,
      QueuedLatch latch,
      Candidacy candidacy,
      IntSupplier function) {
    this.context = context;
    this.latch = latch;
    this.candidacy = candidacy;
    this.function = function;
    this.terms = terms;
    this.thread =
        new FallbackThread(context.dispatcher.threads("fitness"), IDLE_SECONDS, context.scheduler);
    this.userCode = context.scheduler.userCode(thread);
  }

  /** Keeps the candidate out of the queue until the first result. */
  void begin() {
    exclude("its fitness is not known yet");
    pollAfter(0);
  }

  /** The next call begins only after the previous one, so one that hangs keeps one thread. */
  private void pollAfter(long nanos) {
    nextPoll = context.scheduler.schedule(() -> userCode.execute(this::poll), nanos);
    long ttlNanos = context.config.ttlNanos();
    String late = "its fitness function did not return within " + Durations.format(ttlNanos);
    overdue = context.after(ttlNanos, () -> unfit(late, Optional.empty()));
  }

  /** Calls the user's code, in its thread. */
  private void poll() {
    if (closed) {
      return;
    }
    try {
      int result = function.getAsInt();
      context.lane.execute(() -> polled(result, "its fitness is " + result, Optional.empty()));
    } catch (Throwable e) {
      String reason = "its fitness function threw " + e.getClass().getName();
      context.lane.execute(() -> polled(0, reason, Optional.of(e)));
    }
  }

  private void polled(int result, String reason, Optional<Throwable> cause) {
    if (closed) {
      return;
    }
    overdue.cancel();
    pollAfter(context.config.renewEveryNanos());
    if (result <= 0) {
      unfit(reason, cause);
      return;
    }
    value = result;
    compare(queue);
    if (!problem.isEmpty()) {
      problem = "";
      context.problems.clear(terms.what());
      candidacy.setUnfit("");
    }
  }

  private void unfit(String reason, Optional<Throwable> cause) {
    if (!closed && !problem.equals(reason)) {
      context.events.emit(new CoordinationEvent.Unfit(terms.name(), reason, cause));
      exclude(reason);
      latch.becameUnfit();
    }
  }

  private void exclude(String reason) {
    value = 0;
    problem = reason;
    context.problems.report(terms.what(), terms.what() + ": " + reason);
    candidacy.setUnfit(reason);
  }

  /** Compares the candidates, after each poll and each change of the queue. */
  void compare(List<Candidate> members) {
    queue = members;
    // The first call begins to follow the queue.
    Standing own = latch.standingInLane();
    if (value == 0) {
      return;
    }
    long revision = candidacy.revision().orElse(-1);
    if (queue.stream().anyMatch(it -> number(it, ASKS) == revision && number(it, VALUE) > value)) {
      letPass(own);
    }
    long next = own.position() < 2 ? 0 : ahead(own.position());
    long nowNanos = context.ticker.read();
    if (next != ahead) {
      ahead = next;
      aheadSinceNanos = nowNanos;
    }
    boolean asks = ahead != 0 && (own.position() > 2 || nowNanos - aheadSinceNanos >= termNanos());
    candidacy.publish(line(VALUE, value) + (asks ? line(ASKS, ahead) : ""));
  }

  private static String line(String key, long number) {
    return Identity.number(Identity.METADATA + key, number);
  }

  /** What the fittest of those that wait has to pass next: the first waiter, then the leader. */
  private long ahead(int position) {
    Candidate next = queue.get(position == 2 ? 0 : 1);
    long its = number(next, VALUE);
    boolean fittest = queue.stream().skip(1).noneMatch(it -> number(it, VALUE) > value);
    // Candidates without a fitness function keep their place.
    return fittest && its > 0 && its < value ? next.token().revision() : 0;
  }

  private void letPass(Standing own) {
    if (!own.leading()) {
      candidacy.leave();
    } else if (own.since().toNanos() >= termNanos()) {
      latch.resignInLane();
    }
  }

  private long termNanos() {
    return TERM_TTLS * context.config.ttlNanos();
  }

  /** Reads what another client has written, which may be anything. */
  private static long number(Candidate candidate, String key) {
    try {
      return Long.parseLong(candidate.metadata().getOrDefault(key, "0"));
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  /** Interrupts a call that has not returned. */
  void close() {
    closed = true;
    nextPoll.cancel();
    overdue.cancel();
    thread.stop();
  }
}

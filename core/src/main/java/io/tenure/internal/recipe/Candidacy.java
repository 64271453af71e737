package io.tenure.internal.recipe;

import io.tenure.Candidate;
import io.tenure.CoordinationEvent;
import io.tenure.CoordinationException;
import io.tenure.LeaderLatch;
import io.tenure.LossPolicy;
import io.tenure.LossReason;
import io.tenure.internal.execution.Backoff;
import io.tenure.internal.execution.Identity;
import io.tenure.internal.queue.Contender;
import io.tenure.internal.queue.GrantRule;
import io.tenure.internal.queue.HeldLease;
import io.tenure.internal.queue.QueueContext;
import io.tenure.internal.support.Causes;
import io.tenure.spi.ClientLog;
import io.tenure.spi.Scheduler;
import io.tenure.spi.StoreException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a latch in the queue until it is closed: one {@link Contender} after the other, with a
 * pause if the store refuses one or if the latch asks for it. Belongs to the lane.
 */
final class Candidacy implements Contender.Listener {
  private static final ClientLog log = ClientLog.of(LeaderLatch.class);

  private final QueueContext context;
  private final Contender.Terms terms;
  private final QueuedLatch latch;
  private final Backoff backoff;
  private final @Nullable Fitness fitness;
  private byte[] payload;

  /** What a fitness function adds to the payload. */
  private String numbers = "";

  /** What a job adds to the payload. */
  private String abilities = "";

  private Runnable onWake = () -> {};
  private @Nullable Contender contender;

  /** Why the store refused the present contender, if it did. */
  private @Nullable CoordinationException refusal;

  /** The pause before the next contender, and its timer. */
  private long pauseNanos;

  private Scheduler.Cancellable pause = () -> {};

  /** Why it must not be in the queue, empty if it may; and whether it has to enter then. */
  private String unfit = "";

  private boolean waitsUntilFit;
  private boolean ended;

  Candidacy(
      QueueContext context,
      String name,
      LossPolicy policy,
      @Nullable IntSupplier function,
      QueuedLatch latch) {
    this.context = context;
    this.terms =
        new Contender.Terms(
            List.of(context.names.election(name)),
            name,
            GrantRule.EXCLUSIVE,
            Long.MAX_VALUE,
            policy);
    this.latch = latch;
    this.backoff = context.backoff();
    this.payload = context.config.payload();
    this.fitness = function == null ? null : new Fitness(context, terms, latch, this, function);
  }

  /** Tells operators that this candidate obeys commands. Call this before {@link #begin}. */
  void acceptCommands(Runnable wake) {
    abilities = Identity.number(Identity.COMMANDS, 1);
    onWake = wake;
  }

  @Override
  public void woken() {
    onWake.run();
  }

  /** The latch was started. */
  void begin() {
    if (fitness != null) {
      fitness.begin();
    }
    enter();
  }

  /** The queue has changed, as far as this latch follows it. */
  void compare(List<Candidate> queue) {
    if (fitness != null) {
      fitness.compare(queue);
    }
  }

  private void enter() {
    waitsUntilFit = !unfit.isEmpty();
    if (!waitsUntilFit && !ended) {
      Contender next = new Contender(context, terms, this);
      contender = next;
      update(payload);
      context.events.emit(new CoordinationEvent.Standby(latch.name()));
      next.enter();
      // Later, since a former contender of this latch may be leaving just now.
      context.lane.execute(() -> reportTwin(next));
    }
  }

  /** Two latches of one client wait for each other without end, and look like a healthy standby. */
  private void reportTwin(Contender entered) {
    if (contender == entered && !entered.isAdmitted()) {
      String sentence =
          terms.what()
              + " has two latches of this client, such as one for a job and one for requests; one"
              + " of them cannot lead while the other does, so use only one";
      context.problems.report(twin(), sentence);
      log.warn("{}", sentence);
    }
  }

  private String twin() {
    return terms.what() + " twice";
  }

  /** Replaces the description that others read, of the present contender and of later ones. */
  void update(byte[] description) {
    payload = description;
    if (contender != null) {
      contender.update(Identity.append(payload, abilities + numbers));
    }
  }

  /** Adds lines to the description, and sends them if they are new. */
  void publish(String lines) {
    if (!lines.equals(numbers)) {
      numbers = lines;
      update(payload);
    }
  }

  /** Sets why the candidate must not be in the queue; one that leads has to resign too. */
  void setUnfit(String reason) {
    unfit = reason;
    if (!unfit.isEmpty()) {
      leave();
    } else if (waitsUntilFit) {
      enter();
    }
  }

  boolean isUnfit() {
    return !unfit.isEmpty();
  }

  /** Enters the queue again at the end if it waits. */
  void leave() {
    if (contender != null) {
      contender.leave();
    }
  }

  /** The revision of the entry, if it is in the store's queue. */
  OptionalLong revision() {
    return contender == null ? OptionalLong.empty() : contender.revision();
  }

  /** Requests a pause after the present contender. */
  void pauseBeforeNext(long nanos) {
    pauseNanos = nanos;
  }

  /** Leaves the queue, or does not enter it again after the present term. */
  void end() {
    ended = true;
    if (fitness != null) {
      fitness.close();
    }
    pause.cancel();
    context.problems.clear(terms.what());
    context.problems.clear(twin());
    if (contender == null) {
      latch.left();
    } else {
      contender.leave();
    }
  }

  long waitedNanos() {
    return contender == null ? 0 : contender.waitedNanos();
  }

  /** Why there is no entry in the store's queue. */
  Optional<String> problem() {
    if (!unfit.isEmpty()) {
      return Optional.of(unfit);
    }
    if (contender == null) {
      return context
          .problems
          .sentence(terms.what())
          .or(() -> Optional.of("it enters again after a pause"));
    }
    StoreException failure = contender.revision().isPresent() ? null : contender.failure();
    return Optional.ofNullable(failure).map(Causes::message);
  }

  @Override
  public void granted(HeldLease lease) {
    backoff.reset();
    context.problems.clear(terms.what());
    context.problems.clear(twin());
    latch.granted(lease);
  }

  @Override
  public void refused(CoordinationException e) {
    context.problems.refused(terms.what(), Causes.message(e));
    refusal = e;
  }

  @Override
  public void ended(HeldLease lease, Optional<LossReason> loss) {
    latch.ended(lease, loss);
  }

  @Override
  public void left() {
    contender = null;
    CoordinationException refused = refusal;
    refusal = null;
    if (ended) {
      latch.left();
    } else if (refused != null) {
      pause = context.retry(terms.what(), backoff, refused, this::enter);
    } else if (pauseNanos > 0) {
      pause = context.after(pauseNanos, this::enter);
      pauseNanos = 0;
    } else {
      enter();
    }
  }
}

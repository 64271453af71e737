package io.tenure.internal.queue;

import static java.util.Objects.requireNonNull;

import io.tenure.LossReason;
import io.tenure.internal.execution.Backoff;
import io.tenure.internal.execution.Identity;
import io.tenure.internal.queue.EntryMachine.Input;
import io.tenure.internal.queue.EntryMachine.Output;
import io.tenure.internal.queue.EntryMachine.State;
import io.tenure.internal.session.LiveSession;
import io.tenure.internal.session.LiveSession.SessionEntries;
import io.tenure.internal.session.RetryGate;
import io.tenure.internal.session.SessionKeeper.SessionCloser;
import io.tenure.internal.support.Causes;
import io.tenure.spi.Enqueued;
import io.tenure.spi.Entry;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.QueueName;
import io.tenure.spi.QueueView;
import io.tenure.spi.Scheduler;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/*
 * When may an entry hold? New entries only join at the end, so the first view contains everything
 * that can ever be ahead. If all of that is watched, deletions alone show when the grant rule is
 * met. This entry itself may be deleted too, so it is also watched, and such a grant requires that
 * this watch has not failed. Otherwise the queue is read again. The session's deadline is checked
 * before every grant.
 */

/**
 * One entry of this client in a queue: sends the requests and starts the watches that {@link
 * EntryMachine} returns, and passes their results to it. Belongs to the lane.
 */
public final class QueueEntry implements SessionEntries.Member, EntryWatch.Owner {
  private final QueueContext context;
  public final Contender contender;
  private final EntryOwner owner;
  final LiveSession session;
  private final Contender.Terms terms;
  private final SessionEntries.Slot slot;
  private State state = State.ENQUEUING;

  /** Present while outputs are performed. */
  private @Nullable List<Input> queued;

  private final long createdMillis;

  /** The contender's description at the creation; {@code updates} replace it. */
  private final byte[] description;

  /** The request that creates the entry, until it is answered: a lease may be held for long. */
  private RetryGate.@Nullable Request<?> enqueue;

  private boolean enqueuedLate;
  private boolean waited;
  private @Nullable EntryUpdates updates;

  /** The entry as returned by the store, and the version of the newest view. */
  private @Nullable Entry own;

  private long version;
  private @Nullable EntryWatch ownWatch;

  /** Present while the entry is blocked, or the queue has to be read. */
  private @Nullable Predecessors predecessors;

  /** The failure that made the newest view outdated, if there was one. */
  private @Nullable StoreException disruption;

  private LossReason lossReason = LossReason.REVOKED;
  private @Nullable EntryRemoval removal;
  private int unansweredWrites;

  QueueEntry(
      QueueContext context,
      LiveSession session,
      QueueName queue,
      Contender contender,
      EntryOwner owner) {
    this.context = context;
    this.contender = contender;
    this.owner = owner;
    this.session = session;
    this.terms = contender.terms;
    this.slot = session.entries().add(queue, this);
    this.createdMillis = context.config.clock().millis();
    this.description = contender.payload();
  }

  EntrySpec spec() {
    return new EntrySpec(id(), kind(), payload(description));
  }

  /** What others can read about this entry. */
  private byte[] payload(byte[] client) {
    return Identity.entry(client, createdMillis, session.store.ttl());
  }

  /** Creates the entry with a request of its own. */
  void enqueue() {
    enqueue =
        context.gate.send(
            () -> what() + ": enqueue",
            () -> session.store.enqueue(queue(), spec()),
            this::enqueued,
            this::notEnqueued);
  }

  /** The entry is being created together with others. */
  void enqueuing(RetryGate.Request<?> request) {
    enqueue = request;
  }

  /** Stops retrying; a pending attempt is still answered. */
  private void cancelEnqueue() {
    if (enqueue != null) {
      enqueue.cancel();
    }
  }

  /** Whether an attempt to create the entry was not answered, so that it may come late. */
  private boolean isEnqueueAmbiguous() {
    return enqueue == null ? enqueuedLate : enqueue.isAmbiguous();
  }

  /** The newest failure of the request that creates the entry. */
  @Nullable StoreException failure() {
    return enqueue == null ? null : enqueue.failure();
  }

  void enqueued(Enqueued answer) {
    enqueuedLate = isEnqueueAmbiguous();
    enqueue = null;
    own = answer.self();
    session
        .released
        .check(slot, answer, enqueuedLate)
        .ifPresent(evidence -> context.sessions.endedBy(session, evidence));
    seen(answer.ahead(), answer.version());
    updatePayload();
  }

  void notEnqueued(StoreException e) {
    if (!context.sessions.endedBy(session, e)) {
      disruption = e;
      on(isAmbiguous() ? Input.UNCERTAIN : Input.ABSENT);
    }
  }

  /** The store has returned this entry and everything ahead of it. */
  private void seen(List<Entry> ahead, long seenVersion) {
    version = seenVersion;
    // Checks the clock, which ends the session and this entry if the deadline has passed.
    context.sessions.live();
    if (GrantRule.grants(kind(), ahead, Entry::kind)) {
      on(Input.ALLOWED);
    } else {
      waited = true;
      predecessors().set(ahead);
      on(Input.BLOCKED);
    }
  }

  /** The queue was read again. */
  void seen(QueueView view) {
    List<Entry> entries = view.entries();
    String id = id();
    int position = 0;
    while (position < entries.size() && !entries.get(position).id().equals(id)) {
      position++;
    }
    if (position < entries.size()) {
      seen(entries.subList(0, position), view.version());
    } else {
      context.sessions.live();
      on(Input.DELETED);
    }
  }

  /**
   * Something has happened to the entry. An output may cause another input, for example if a recipe
   * does not wait and leaves: that is queued until all outputs of this one are performed.
   */
  void on(Input input) {
    assert context.lane.isCurrent();
    if (queued != null) {
      queued.add(input);
      return;
    }
    List<Input> caused = new ArrayList<>();
    queued = caused;
    try {
      perform(input);
    } finally {
      // Also after a defect in an output, since the end of the session may be among them.
      queued = null;
      caused.forEach(this::on);
    }
  }

  private void perform(Input input) {
    EntryMachine.Step step = EntryMachine.step(state, input);
    state = step.next();
    for (Output output : step.outputs()) {
      switch (output) {
        case ALLOW -> {
          forgetPredecessors();
          owner.allowed(this);
        }
        case WATCH -> watch();
        case READ -> read();
        case CANCEL -> cancelEnqueue();
        case REMOVE -> beginRemoval();
        case REFUSE -> owner.refused(requireNonNull(disruption));
        case LOSE -> owner.lost(lossReason);
        case FORGET -> forget();
      }
    }
  }

  /** Watches what the entry depends on; if nothing blocks it any more, that may be a grant. */
  private void watch() {
    Predecessors ahead = predecessors;
    if (ahead == null || ahead.isEmpty()) {
      watchOwn();
      owner.allowed(this);
    } else if (owner.blocked()) {
      if (ahead.areAllWatched()) {
        watchOwn();
      }
      ahead.watch(version);
    }
  }

  void watchOwn() {
    if (!isWatched()) {
      ownWatch =
          EntryWatch.start(context, own(), this, it -> session.store.watchOwn(own(), version, it));
    }
  }

  boolean isWatched() {
    return ownWatch != null && !ownWatch.isOver();
  }

  /** Whether the entry may hold, as far as its own queue is concerned. */
  boolean isAllowed() {
    return state == State.ALLOWED;
  }

  @Override
  public void deleted(Entry itself) {
    on(Input.DELETED);
  }

  @Override
  public void revoked() {
    contender.revoked(this);
  }

  @Override
  public void woken() {
    contender.woken();
  }

  /** The watch on this entry, or on one that blocks it, may have missed something. */
  @Override
  public void watchFailed(StoreException e) {
    if (!context.sessions.endedBy(session, e)) {
      context.needs.failing(EntryWatch.class, "the watch of " + what(), e);
      disruption = e;
      on(Input.OUTDATED);
    }
  }

  private void read() {
    StoreException cause = disruption;
    disruption = null;
    predecessors().read(cause);
  }

  private Predecessors predecessors() {
    Predecessors present = predecessors;
    if (present == null) {
      present = new Predecessors(context, this);
      predecessors = present;
    }
    return present;
  }

  private void forgetPredecessors() {
    if (predecessors != null) {
      predecessors.end();
      predecessors = null;
    }
  }

  /** Stores the contender's description if that has changed. */
  void updatePayload() {
    if (own != null && (updates != null || contender.payload() != description)) {
      if (updates == null) {
        updates = new EntryUpdates(description);
      }
      updates.store(contender.payload());
    }
  }

  private void beginRemoval() {
    // Nothing is ahead of an exclusive entry that is not blocked any more.
    boolean isHead = waited && predecessors == null && kind().equals(GrantRule.EXCLUSIVE);
    stopLooking();
    // At the end of a session this is not necessary, since its watches end with it.
    if (ownWatch != null) {
      ownWatch.close();
    }
    Entry known = own;
    removal =
        new EntryRemoval(
            () -> {
              // An unanswered enqueue may still reach the store, and would create it again.
              if (known == null || enqueuedLate) {
                return session.store.withdraw(queue(), id());
              }
              return isHead ? session.store.removeHead(known) : session.store.remove(known);
            });
    removal.begin();
  }

  private void forget() {
    // Requests of an ended session are not retried, since closing it removes its entries.
    cancelEnqueue();
    stopLooking();
    if (removal != null) {
      removal.end();
    }
    session.entries().remove(slot, isAmbiguous());
    owner.removed(this);
  }

  /** Whether a request that names this entry may still reach the store. */
  private boolean isAmbiguous() {
    return unansweredWrites > 0
        || isEnqueueAmbiguous()
        || (removal != null && removal.isAmbiguous());
  }

  private void stopLooking() {
    if (updates != null) {
      updates.end();
    }
    forgetPredecessors();
  }

  /**
   * Removes the entry, held or not. That of an ended session must not be removed early: closing the
   * session at the store does that, when the holders have had time to stop.
   */
  void remove() {
    if (context.sessions.isOpen(session)) {
      on(Input.UNWANTED);
    }
  }

  /** A write that is guarded by this entry was sent. */
  public void writeSent() {
    unansweredWrites++;
  }

  /** The store has answered such a write. Without an answer it may still be applied. */
  public void writeAnswered() {
    unansweredWrites--;
  }

  /** The entry is gone, as a guarded write has shown, or an operator has revoked it. */
  public void deleted() {
    context.sessions.live();
    on(Input.DELETED);
  }

  @Override
  public void renewed() {
    // Until the grant, a lost watch is only replaced after a read.
    if (contender.isHolding()) {
      on(Input.RENEWED);
    }
  }

  @Override
  public void sessionEnded(LossReason reason) {
    lossReason = reason;
    on(Input.SESSION_OVER);
  }

  @Override
  public boolean sessionRetired() {
    lossReason = LossReason.SESSION_LOST;
    on(Input.RETIRED);
    return state == State.ALLOWED || state == State.ENQUEUING;
  }

  private String id() {
    return own == null ? session.entries().id(slot) : own.id();
  }

  QueueName queue() {
    return slot.queue();
  }

  String kind() {
    return terms.kind();
  }

  /** The contender in words, for messages: "lock 'a'". */
  String what() {
    return terms.what();
  }

  /** The entry as returned by the store, which exists from the first view on. */
  public Entry own() {
    if (own == null) {
      throw new IllegalStateException(what() + " has no entry");
    }
    return own;
  }

  OptionalLong revision() {
    return own == null || own.revision() == 0
        ? OptionalLong.empty()
        : OptionalLong.of(own.revision());
  }

  /**
   * Stores what others can read about the entry, whenever its client's description has changed. A
   * change is sent until the store has it or the entry ends, one request at a time, so that an
   * older one cannot overwrite it. Belongs to the lane.
   *
   * <p>Not through the {@link RetryGate}: the update of an entry that was deleted unnoticed fails
   * as not done, which the gate would take for an outage, and delay the client's other requests.
   */
  private final class EntryUpdates {
    /** The description, as wanted and as the store has it. */
    private byte[] wanted;

    private byte[] stored;
    private boolean sending;
    private boolean ended;
    private final Backoff backoff = context.backoff();
    private Scheduler.Cancellable pause = () -> {};

    /** Starts with the description that the entry was created with. */
    EntryUpdates(byte[] description) {
      this.wanted = description;
      this.stored = description;
    }

    /** Stores a description if it is a new one; the entry must exist. */
    void store(byte[] description) {
      wanted = description;
      send();
    }

    private void send() {
      if (wanted == stored || sending || ended) {
        return;
      }
      byte[] next = wanted;
      sending = true;
      pause.cancel();
      writeSent();
      context.calls.call(
          () -> session.store.update(own(), payload(next)),
          done -> {
            writeAnswered();
            sending = false;
            stored = next;
            // The update may have overwritten an operator's mark before the watch saw it.
            contender.woken();
            context.needs.met(this);
            send();
          },
          this::failed);
    }

    private void failed(StoreException e) {
      sending = false;
      if (e.outcome() != Outcome.UNKNOWN) {
        writeAnswered();
      }
      if (!context.sessions.endedBy(session, e) && !ended) {
        String what = what() + ": update metadata";
        context.needs.missing(this, what, e);
        pause = context.retry(what, backoff, e, this::send);
      }
    }

    void end() {
      ended = true;
      context.needs.met(this);
      pause.cancel();
    }
  }

  /**
   * Removes the entry from the store, with retries until that is definite or its session has ended.
   *
   * <p>An entry whose removal is refused blocks its queue for as long as its session is renewed. If
   * the permission is not restored soon, the session is retired. Belongs to the lane.
   */
  private final class EntryRemoval {
    private final Supplier<CompletionStage<Boolean>> attempt;
    private @Nullable Backoff refusals;
    private RetryGate.@Nullable Request<Boolean> request;
    private Scheduler.Cancellable pause = () -> {};
    private Scheduler.Cancellable retirement = () -> {};
    private boolean ended;
    private boolean ambiguous;

    /**
     * Prepares a removal.
     *
     * @param attempt sends the request once; it is idempotent
     */
    EntryRemoval(Supplier<CompletionStage<Boolean>> attempt) {
      this.attempt = attempt;
    }

    void begin() {
      context.removals.incrementAndGet();
      send();
    }

    private void send() {
      request = context.gate.send(this::request, attempt, found -> succeeded(), this::failed);
    }

    private String request() {
      return what() + ": remove";
    }

    private void succeeded() {
      ambiguous |= requireNonNull(request).isAmbiguous();
      if (own != null) {
        session.released.add(slot, own);
      }
      if (refusals != null) {
        context.problems.clear(problem());
      }
      on(Input.REMOVED);
    }

    private void failed(StoreException e) {
      ambiguous |= requireNonNull(request).isAmbiguous();
      if (context.sessions.endedBy(session, e) || ended) {
        return;
      }
      context.problems.report(
          problem(),
          what()
              + " is blocked by a released entry until session "
              + session
              + " ends: the store refuses the removal: "
              + Causes.message(e));
      if (refusals == null) {
        refusals = context.backoff();
        retirement =
            context.after(context.config.renewEveryNanos(), () -> context.sessions.retire(session));
      }
      pause = context.retry(request(), refusals, e, this::send);
    }

    /**
     * The key of the problem, which is reported until the session is closed; see {@link
     * SessionCloser}.
     */
    private String problem() {
      return SessionCloser.problems(session.store) + what();
    }

    /** Whether an attempt was not answered, so that it may still reach the store. */
    boolean isAmbiguous() {
      return ambiguous;
    }

    /** Stops retrying, because the entry is gone or its session has ended. */
    void end() {
      ended = true;
      pause.cancel();
      retirement.cancel();
      if (request != null) {
        request.cancel();
      }
      context.removals.decrementAndGet();
    }
  }
}

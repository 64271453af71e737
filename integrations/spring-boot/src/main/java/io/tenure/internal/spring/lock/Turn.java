package io.tenure.internal.spring.lock;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.tenure.internal.queue.GrantRule;
import io.tenure.spi.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The time during which an asynchronous call may use its holds. A turn begins when the lock's
 * {@link GrantRule} admits the call beside its running siblings, and ends with the call. This class
 * is thread-safe.
 *
 * <p>A waiting turn keeps no later one from beginning, because a running sibling may need that one
 * in order to end.
 */
final class Turn {
  /** Guards all turns and queues, because a call takes its turn on several holds at once. */
  private static final Object MONITOR = new Object();

  /** The turns on one hold. */
  static final class Queue {
    private final Set<Turn> running = new HashSet<>();
    private final Set<Turn> waiting = new LinkedHashSet<>();
  }

  private final String kind;
  private final Ticker ticker;
  private final Map<String, Hold> holds;

  /** The turns of the calls that enclose this one. They wait for it, and so cannot block it. */
  private final Set<Turn> enclosing;

  private final CompletableFuture<Boolean> begun = new CompletableFuture<>();

  /** When the call began to wait, or a sibling ended since. */
  private volatile long progressNanos;

  private volatile boolean isOver;

  /**
   * Asks for a turn, and begins it if no sibling is in the way.
   *
   * @param borrowed the holds that the call shares with others, by lock name
   * @param callers the turns of the calls around it
   */
  Turn(String kind, Map<String, Hold> borrowed, Collection<Turn> callers, Ticker ticker) {
    this.kind = kind;
    this.ticker = ticker;
    this.progressNanos = ticker.read();
    synchronized (MONITOR) {
      this.holds = new HashMap<>(borrowed);
      this.enclosing = withEnclosing(callers);
      queues().forEach(queue -> queue.waiting.add(this));
      if (tryBegin()) {
        begun.complete(true);
      }
    }
  }

  private static Set<Turn> withEnclosing(Collection<Turn> turns) {
    Set<Turn> all = new HashSet<>(turns);
    turns.forEach(turn -> all.addAll(turn.enclosing));
    all.removeIf(Turn::isOver);
    return all;
  }

  /** Returns whether a call uses or awaits a hold, other than these and the calls around them. */
  static boolean isTakenBeside(Hold hold, Collection<Turn> callers) {
    synchronized (MONITOR) {
      Set<Turn> own = withEnclosing(callers);
      return !own.containsAll(hold.turns.running) || !own.containsAll(hold.turns.waiting);
    }
  }

  private Stream<Queue> queues() {
    return holds.values().stream().map(hold -> hold.turns).distinct();
  }

  private boolean tryBegin() {
    for (Map.Entry<String, Hold> held : holds.entrySet()) {
      List<Turn> siblings = new ArrayList<>(held.getValue().turns.running);
      siblings.removeIf(
          other -> enclosing.contains(other) || other.holds.get(held.getKey()) != held.getValue());
      if (!GrantRule.grants(kind, siblings, other -> other.kind)) {
        return false;
      }
    }
    queues().forEach(queue -> queue.waiting.remove(this));
    queues().forEach(queue -> queue.running.add(this));
    return true;
  }

  /** Extends the running turn to a hold that the call has acquired itself. */
  void add(Hold hold) {
    synchronized (MONITOR) {
      hold.names.forEach(name -> holds.put(name, hold));
      hold.turns.running.add(this);
    }
  }

  boolean hasBegun() {
    return begun.getNow(false);
  }

  /**
   * Returns a future that tells whether the turn has begun. It is false once the call has waited
   * for the given time while no sibling ended. It completes in a sibling's thread or in a timer's,
   * so its dependents must not block.
   */
  CompletableFuture<Boolean> await(Duration waitFor) {
    long leftNanos = NANOSECONDS.convert(waitFor) - (ticker.read() - progressNanos);
    if (leftNanos <= 0) {
      begun.complete(false);
    } else if (!begun.isDone()) {
      begun.copy().completeOnTimeout(false, leftNanos, NANOSECONDS).thenRun(() -> await(waitFor));
    }
    return begun;
  }

  boolean isOver() {
    return isOver;
  }

  /** Ends the turn or the wait for it, and begins the turns that this admits. */
  void end() {
    List<Turn> admitted = new ArrayList<>();
    synchronized (MONITOR) {
      boolean wasRunning = queues().anyMatch(queue -> queue.running.contains(this));
      isOver = true;
      enclosing.clear();
      queues().forEach(queue -> queue.running.remove(this));
      queues().forEach(queue -> queue.waiting.remove(this));
      if (wasRunning) {
        long nowNanos = ticker.read();
        for (Turn next : queues().flatMap(queue -> queue.waiting.stream()).distinct().toList()) {
          next.progressNanos = nowNanos;
          if (next.tryBegin()) {
            admitted.add(next);
          }
        }
      }
    }
    begun.complete(false);
    admitted.forEach(next -> next.begun.complete(true));
  }
}

package io.tenure.internal.queue;

import java.util.List;

/**
 * The states of one entry in a queue, from the request that creates it to its removal.
 *
 * <p>A pure function, without I/O, clock, future or callback: {@link QueueEntry} keeps the state,
 * provides the inputs and performs the outputs. An input that is irrelevant in a state has no
 * output, so late answers and events need no special handling.
 */
final class EntryMachine {
  /** What has happened to the entry. */
  enum Input {
    /** The store shows the entry, and the grant rule allows it to hold. */
    ALLOWED,
    /** The store shows the entry, and the grant rule blocks it. */
    BLOCKED,
    /** The last view of the queue is outdated: an entry ahead was deleted, or a watch failed. */
    OUTDATED,
    /** The entry was deleted externally, while its session exists. */
    DELETED,
    /** The request that creates the entry failed permanently, and nothing was created. */
    ABSENT,
    /** The request that creates the entry failed permanently, but may have created it. */
    UNCERTAIN,
    /** The session was renewed. */
    RENEWED,
    /** The session will end as soon as no lease needs it. */
    RETIRED,
    /** The entry is no longer wanted. */
    UNWANTED,
    /** The store has confirmed the removal. */
    REMOVED,
    /** The session has ended, and the entry with it. */
    SESSION_OVER
  }

  /** The actions to perform, in this order. */
  enum Output {
    /**
     * Report that this queue allows the entry to hold. The lock is granted by {@link Contender},
     * when all its queues do.
     */
    ALLOW,
    /**
     * Watch the entry itself and, while it is blocked, those that block it. If none is left that
     * blocks it, report that as {@link #ALLOW} does.
     */
    WATCH,
    /** Read the queue. */
    READ,
    /** Stop retrying the request that creates the entry, and wait for the pending one. */
    CANCEL,
    /** Remove the entry until that is definite. */
    REMOVE,
    /** Report that the store refuses the entry. */
    REFUSE,
    /** Report that the entry was lost, whether it was held or waiting. */
    LOSE,
    /** Free its id, and report that it is removed. */
    FORGET
  }

  enum State {
    /** The request that creates the entry is pending. */
    ENQUEUING,
    /** The same, but the entry is not wanted any more. */
    ABANDONED,
    /** Entries ahead block it. */
    WAITING,
    /** The queue is being read to see who is ahead now. */
    READING,
    /** This queue allows the entry to hold. Those of its other names may not yet. */
    ALLOWED,
    REMOVING,
    /** The store does not have it any more, or it is left to the closing of its session. */
    REMOVED
  }

  /** What follows from an input. */
  record Step(State next, List<Output> outputs) {}

  private EntryMachine() {}

  /** Returns what follows from an input in a state. */
  static Step step(State state, Input input) {
    if (input == Input.SESSION_OVER) {
      return sessionOver(state);
    }
    return switch (state) {
      case ENQUEUING ->
          switch (input) {
            case ALLOWED -> to(State.ALLOWED, Output.ALLOW);
            case BLOCKED -> to(State.WAITING, Output.WATCH);
            case ABSENT -> to(State.REMOVED, Output.REFUSE, Output.FORGET);
            case UNCERTAIN -> to(State.REMOVING, Output.REFUSE, Output.REMOVE);
            case UNWANTED -> to(State.ABANDONED, Output.CANCEL);
            default -> to(state);
          };
      case ABANDONED ->
          switch (input) {
            case ALLOWED, BLOCKED, UNCERTAIN -> to(State.REMOVING, Output.REMOVE);
            case ABSENT -> to(State.REMOVED, Output.FORGET);
            default -> to(state);
          };
      case WAITING, READING ->
          switch (input) {
            case ALLOWED -> to(State.ALLOWED, Output.ALLOW);
            case BLOCKED -> to(State.WAITING, Output.WATCH);
            case OUTDATED -> to(State.READING, Output.READ);
            case DELETED, RETIRED -> to(State.REMOVING, Output.LOSE, Output.REMOVE);
            case UNWANTED -> to(State.REMOVING, Output.REMOVE);
            default -> to(state);
          };
      case ALLOWED ->
          switch (input) {
            case RENEWED, ALLOWED -> to(State.ALLOWED, Output.WATCH);
            case OUTDATED -> to(State.ALLOWED, Output.READ);
            // No entry can be inserted ahead of a holder: if the store shows one, it has lost its
            // order. The lease ends first, and then has it removed.
            case DELETED, BLOCKED -> to(State.ALLOWED, Output.LOSE);
            case UNWANTED -> to(State.REMOVING, Output.REMOVE);
            default -> to(state);
          };
      case REMOVING -> input == Input.REMOVED ? to(State.REMOVED, Output.FORGET) : to(state);
      case REMOVED -> to(state);
    };
  }

  private static Step sessionOver(State state) {
    return switch (state) {
      case ENQUEUING, WAITING, READING, ALLOWED -> to(State.REMOVED, Output.LOSE, Output.FORGET);
      case ABANDONED, REMOVING -> to(State.REMOVED, Output.FORGET);
      case REMOVED -> to(state);
    };
  }

  private static Step to(State next, Output... outputs) {
    return new Step(next, List.of(outputs));
  }
}

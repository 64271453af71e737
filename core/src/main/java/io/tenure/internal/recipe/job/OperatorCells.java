package io.tenure.internal.recipe.job;

import io.tenure.OutcomeUnknownException;
import io.tenure.Versioned;
import io.tenure.internal.execution.Names;
import io.tenure.internal.session.BlockingStore;
import io.tenure.spi.Detail;
import io.tenure.spi.Entry;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.Mutation;
import io.tenure.spi.StoreException;
import io.tenure.spi.WriteOutcome;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Reads and writes the cells of jobs on behalf of an operator. Failed requests throw {@link
 * StoreException}.
 */
record OperatorCells(BlockingStore store, Names names) {
  private static final int ATTEMPTS = 10;
  private static final long MARKS = 1_000_000_000_000L;

  CompletionStage<Optional<Versioned>> getAsync(String key) {
    return store.connection().get(names.cell(key));
  }

  Optional<Versioned> get(String key) throws InterruptedException {
    return store.read(() -> getAsync(key));
  }

  /** Writes or deletes a cell. Returns false if it has changed since it was read. */
  boolean replace(String key, Optional<Versioned> read, Optional<byte[]> next)
      throws InterruptedException {
    Mutation write = new Mutation(names.cell(key), JobCell.expecting(read), next, false);
    return store.await(() -> store.connection().write(List.of(write)))
        instanceof WriteOutcome.Applied;
  }

  /** Changes a job's commands, and returns the result. */
  JobCommands command(String job, UnaryOperator<JobCommands> change) throws InterruptedException {
    String key = JobCell.COMMANDS + job;
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Optional<Versioned> cell = get(key);
      JobCommands before =
          cell.map(JobCommands::decode)
              .orElse(Optional.of(JobCommands.NONE))
              .orElseThrow(
                  () ->
                      new IllegalStateException(
                          "the cell '" + key + "' has content that Tenure did not write"));
      JobCommands next = change.apply(before);
      if (next.equals(before) || replace(key, cell, Optional.of(next.encode()))) {
        return next;
      }
    }
    throw contended();
  }

  /**
   * Makes the job's leader read its commands, by writing a random number into the payload of the
   * queue entry that the leader watches. A change of leader cannot lose the command: this method
   * looks up the leader after the command was written, and any later leader reads the commands when
   * it takes over.
   */
  void wakeLeader(String name) throws InterruptedException {
    long mark = 1 + (long) (store.scheduler().random() * MARKS);
    try {
      List<Entry> queue =
          store
              .read(() -> store.connection().read(names.election(name), Detail.PAYLOADS))
              .entries();
      if (!queue.isEmpty()) {
        Entry leader = queue.get(0);
        byte[] payload = EntrySpec.wake(leader.payload().orElse(new byte[0]), mark);
        store.await(() -> store.connection().change(leader, Optional.of(payload)));
      }
    } catch (StoreException e) {
      throw new OutcomeUnknownException(
          "the command for the job '%s' is stored, but its leader may not know yet, so repeat the command: %s"
              .formatted(name, e.getMessage()),
          e);
    }
  }

  /** Deletes a stored value, but only if {@code isOwn} recognizes it as written by Tenure. */
  private void deleteOwn(String key, Predicate<Versioned> isOwn) throws InterruptedException {
    Optional<Versioned> cell = get(key);
    if (cell.filter(isOwn).isPresent() && !replace(key, cell, Optional.empty())) {
      throw contended();
    }
  }

  void deleteAll(String name) throws InterruptedException {
    deleteOwn(JobCell.COMMANDS + name, cell -> JobCommands.decode(cell).isPresent());
    deleteOwn(JobCell.UPCOMING + name, cell -> UpcomingTimes.decode(cell).isPresent());
    deleteOwn(
        JobCell.PLANNED + name,
        cell -> PlannedSchedules.isOff(cell) || PlannedSchedules.decode(cell).isPresent());
    deleteOwn(JobCell.RUNS + name, cell -> RunRecord.decode(cell).isPresent());
    deleteOwn(JobCell.PROGRESS + name, cell -> true);
    removeFromIndex(name);
  }

  JobIndex index() throws InterruptedException {
    return get(JobIndex.KEY).flatMap(JobIndex::decode).orElse(JobIndex.NONE);
  }

  private void removeFromIndex(String job) throws InterruptedException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Optional<Versioned> cell = get(JobIndex.KEY);
      JobIndex index = cell.flatMap(JobIndex::decode).orElse(JobIndex.NONE);
      JobIndex rest = index.without(job);
      Optional<byte[]> next =
          rest.names().isEmpty() ? Optional.empty() : Optional.of(rest.encode());
      if (rest.equals(index) || replace(JobIndex.KEY, cell, next)) {
        return;
      }
    }
    throw contended();
  }

  static StoreException contended() {
    return new StoreException(
        StoreException.Outcome.NOT_DONE, "another client changed the job at the same time");
  }
}

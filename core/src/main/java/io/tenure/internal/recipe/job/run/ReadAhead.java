package io.tenure.internal.recipe.job.run;

import static java.util.Objects.requireNonNull;

import io.tenure.CoordinationException;
import io.tenure.Versioned;
import io.tenure.internal.concurrent.Stages;
import io.tenure.internal.queue.QueueContext;
import io.tenure.internal.recipe.cell.StoreCells;
import io.tenure.internal.recipe.job.stored.CellKind;
import io.tenure.internal.recipe.job.stored.JobCommands;
import io.tenure.internal.recipe.job.stored.JobId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The five cells of one key, which are read in advance for its first steps in a term. Those steps
 * make no attempt. Only the job's thread uses this class, and for one key at a time.
 */
public final class ReadAhead {
  /** A client sends PostgreSQL three requests at once, and one has to stay free for its locks. */
  private static final int MAX_READS = 2;

  private final Map<String, Optional<Versioned>> cells = new HashMap<>();

  /** Reads the cells, and keeps none of them if any read fails. */
  public void fill(QueueContext context, JobId id) {
    List<String> names = Stream.of(CellKind.values()).map(id::cell).toList();
    try {
      for (int from = 0; from < names.size(); from += MAX_READS) {
        readTogether(context, names.subList(from, Math.min(from + MAX_READS, names.size())));
      }
    } catch (CoordinationException | InterruptedException e) {
      // The runner reads each cell itself, reports the failure, and notices the end of the term.
      clear();
      return;
    }
    String commands = id.cell(CellKind.COMMANDS);
    if (JobCommands.in(get(commands)).paused().isPresent()) {
      // A pause skips due times up to the moment of its read, so that moment must be known.
      forget(commands);
    }
  }

  private void readTogether(QueueContext context, List<String> names) throws InterruptedException {
    StoreCells store = new StoreCells(context);
    Map<String, CompletableFuture<Optional<Versioned>>> reads = new LinkedHashMap<>();
    names.forEach(name -> reads.put(name, store.read(name)));
    context.await(Stages.all(List.copyOf(reads.values())));
    reads.forEach((name, read) -> cells.put(name, read.join()));
  }

  boolean has(String cell) {
    return cells.containsKey(cell);
  }

  /** Returns what was read of a cell that this object {@link #has}. */
  Optional<Versioned> get(String cell) {
    return requireNonNull(cells.get(cell));
  }

  /** Call this before a cell is written, so that its next read asks the store. */
  void forget(String cell) {
    cells.remove(cell);
  }

  public void clear() {
    cells.clear();
  }
}

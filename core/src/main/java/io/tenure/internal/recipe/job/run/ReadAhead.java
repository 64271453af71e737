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

/**
 * The five cells of one key, which are read at once for its first steps in a term. Those steps make
 * no attempt. A leader reads only one key at a time, so that the client's locks never queue behind
 * more than these five requests. Only the job's thread uses this class.
 */
public final class ReadAhead {
  private final Map<String, Optional<Versioned>> cells = new HashMap<>();

  /** Reads the cells, and keeps none of them if any read fails. */
  public void fill(QueueContext context, JobId id) {
    StoreCells store = new StoreCells(context);
    Map<String, CompletableFuture<Optional<Versioned>>> reads = new LinkedHashMap<>();
    for (CellKind kind : CellKind.values()) {
      reads.put(id.cell(kind), store.read(id.cell(kind)));
    }
    try {
      context.await(Stages.all(List.copyOf(reads.values())));
    } catch (CoordinationException | InterruptedException e) {
      // The runner reads each cell itself, reports the failure, and notices the end of the term.
      return;
    }
    reads.forEach((name, read) -> cells.put(name, read.join()));
    String commands = id.cell(CellKind.COMMANDS);
    if (JobCommands.in(get(commands)).paused().isPresent()) {
      // A pause skips due times up to the moment of its read, so that moment must be known.
      forget(commands);
    }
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

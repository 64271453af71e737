package io.tenure.internal.queue;

import io.tenure.Expected;
import io.tenure.internal.session.LiveSession;
import io.tenure.internal.session.SessionContext;
import io.tenure.spi.ClientLog;
import io.tenure.spi.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The cells that one lease created, to be deleted when it ends. This is not retried, since the
 * session's end deletes them too. Belongs to the lane.
 */
public final class BoundCells {
  private static final ClientLog log = ClientLog.of("io.tenure.BoundCells");

  private final SessionContext context;
  private final LiveSession session;
  private final List<Created> created = new ArrayList<>(0);

  /** Whether the lease has ended. */
  private boolean over;

  private record Created(String path, long version) {}

  BoundCells(SessionContext context, LiveSession session, boolean over) {
    this.context = context;
    this.session = session;
    this.over = over;
  }

  /** Records a write; a cell that existed before is not bound. */
  public void wrote(String path, long version, boolean creation) {
    boolean mine = created.removeIf(cell -> cell.path().equals(path));
    if (creation || mine) {
      created.add(new Created(path, version));
    }
    if (over) {
      // The answer to a write came after the lease's end.
      delete(() -> {});
    }
  }

  public void deleted(String path) {
    created.removeIf(cell -> cell.path().equals(path));
  }

  /** Deletes each cell that still has the version written here, then calls {@code then}. */
  void delete(Runnable then) {
    over = true;
    List<Created> cells = new ArrayList<>(created);
    created.clear();
    if (cells.isEmpty() || session.deadline.isOver(context.ticker.read())) {
      then.run();
      return;
    }
    int[] left = {cells.size()};
    Runnable one =
        () -> {
          if (--left[0] == 0) {
            then.run();
          }
        };
    for (Created cell : cells) {
      Mutation deletion =
          new Mutation(cell.path(), Expected.version(cell.version()), Optional.empty(), false);
      context.calls.call(
          () -> session.store.write(Optional.empty(), List.of(deletion)),
          outcome -> one.run(),
          e -> {
            log.warn("the bound cell {} was not deleted and ends with its session", cell.path(), e);
            one.run();
          });
    }
  }
}

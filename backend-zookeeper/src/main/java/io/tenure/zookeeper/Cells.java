package io.tenure.zookeeper;

import io.tenure.Versioned;
import io.tenure.spi.Mutation;
import io.tenure.spi.WriteOutcome;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.data.ACL;

/**
 * Versioned cells.
 *
 * <p>A cell is a node. Its version is the transaction id of its last write, since the node's own
 * count of writes restarts when the cell is deleted and created again. ZooKeeper can only compare
 * that count, so each incarnation of a cell has a <em>marker</em>, an empty node with a unique
 * name, which is created and deleted with it. A write that also requires the marker cannot change a
 * later incarnation with the same count.
 */
final class Cells {
  /** How many bound cells are checked for each new node. */
  private static final int LOOKS = 4;

  private final Paths paths;
  private final Parents parents;
  private final Function<String, List<ACL>> acls;

  Cells(Paths paths, Parents parents, Function<String, List<ACL>> acls) {
    this.paths = paths;
    this.parents = parents;
    this.acls = acls;
  }

  CompletableFuture<Optional<Versioned>> get(Handle handle, String key) {
    return content(handle, key).thenApply(content -> content.map(CellContent::versioned));
  }

  /** Reads a cell linearizably, in one round trip. */
  CompletableFuture<Optional<CellContent>> content(Handle handle, String key) {
    String path = paths.cell(key);
    CompletableFuture<?> caughtUp = handle.sync(path);
    return ErrorMapper.unlessMissing(handle.data(path, null))
        .thenCombine(caughtUp, (content, done) -> content.map(CellContent::of));
  }

  /** Writes persistent cells, without a session. */
  CompletableFuture<WriteOutcome> write(Handle handle, List<Mutation> writes) {
    return new CellWrite(
            handle, this, Optional.empty(), writes, new SessionNodes(""), ErrorMapper.Request.LOOK)
        .run();
  }

  /**
   * Writes cells in a session.
   *
   * @param guard the path of the node that must exist for the write to be applied
   * @param sessionNodes the list of the session's nodes
   */
  CompletableFuture<WriteOutcome> write(
      Handle handle, Optional<String> guard, List<Mutation> writes, SessionNodes sessionNodes) {
    return new CellWrite(handle, this, guard, writes, sessionNodes, ErrorMapper.Request.READ).run();
  }

  /** Deletes an ephemeral cell, if it still is the incarnation of the marker. */
  static CompletableFuture<?> drop(Handle handle, String marker, String cell) {
    return handle
        .multi(List.of(Op.delete(marker, -1), Op.delete(cell, -1)))
        .thenAccept(results -> results.forEach(result -> failUnlessGone(result, cell)));
  }

  /**
   * Removes ephemeral cells that were deleted externally from the session's list. If the check of a
   * cell fails, it stays on the list.
   *
   * @param making how many nodes are about to be created
   */
  static void lookAfterBound(Handle handle, SessionNodes sessionNodes, int making) {
    List<String> markers = sessionNodes.doubtfulCells(LOOKS * making);
    if (markers.isEmpty()) {
      return;
    }
    // Sent in order, so that the checks come after the creation of the cells.
    CompletableFuture<?> caughtUp = sessionNodes.unlessClosed(() -> handle.sync(Paths.anywhere()));
    for (String marker : markers) {
      ErrorMapper.unlessMissing(handle.stat(marker, null))
          .thenAcceptBoth(
              caughtUp,
              (stat, done) -> {
                if (stat.isEmpty()) {
                  sessionNodes.cellGone(marker);
                }
              });
    }
  }

  private static void failUnlessGone(OpResult result, String cell) {
    Code code = CellTransaction.code(result);
    if (code != Code.OK && code != Code.NONODE && code != Code.RUNTIMEINCONSISTENCY) {
      throw ErrorMapper.explain(
          ErrorMapper.Request.ENTRY, "drop " + cell, KeeperException.create(code, cell));
    }
  }

  String path(String key) {
    return paths.cell(key);
  }

  List<ACL> acl(String path) {
    return acls.apply(path);
  }

  CompletableFuture<Optional<Throwable>> ensureParent(Handle handle, String cellPath) {
    return parents.ensure(handle, Paths.parentOf(cellPath));
  }

  void forgetParent(String cellPath) {
    parents.forget(Paths.parentOf(cellPath));
  }
}

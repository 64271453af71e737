package io.tenure.zookeeper;

import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.ACL;

/**
 * Creates the nodes above queues and cells: containers, which the server deletes some time after
 * their last child.
 *
 * <p>Existing parents are cached, so that only the first use of a name needs further requests. If
 * the cache is outdated, the request itself fails and is retried.
 */
final class Parents {
  private static final int LIMIT = 10_000;

  /** How often a parent may be deleted between its creation and its use. */
  private static final int ATTEMPTS = 3;

  private static final byte[] NOTHING = {};

  private final Function<String, List<ACL>> acls;
  private final Set<String> known = ConcurrentHashMap.newKeySet();

  Parents(Function<String, List<ACL>> acls) {
    this.acls = acls;
  }

  /**
   * Sends the creation of the parts of a path that are not known to exist, without waiting, so that
   * the request that needs them can follow immediately.
   *
   * @return never fails; the reason if the path may not exist, which matters only if that request
   *     then finds no parent
   */
  CompletableFuture<Optional<Throwable>> ensure(Handle handle, String path) {
    CompletableFuture<Optional<Throwable>> refusal =
        CompletableFuture.completedFuture(Optional.empty());
    if (path.isEmpty() || known.contains(path)) {
      return refusal;
    }
    for (String level : Paths.levels(path)) {
      if (!known.contains(level)) {
        refusal = refusal.thenCombine(create(handle, level), Parents::reason);
      }
    }
    return refusal;
  }

  /**
   * If a level has no parent, the parent's reason is the relevant one; an existing level has no
   * reason.
   */
  private static Optional<Throwable> reason(Optional<Throwable> above, Optional<Throwable> here) {
    return here.filter(error -> ErrorMapper.is(error, Code.NONODE)).isPresent() && above.isPresent()
        ? above
        : here;
  }

  /**
   * Decides whether to retry a request that found no parent. The server may have deleted empty
   * containers that are cached, so only an attempt without the cache is conclusive.
   *
   * @param what the parent
   * @param refusal what {@link #ensure} answered
   * @param attempt from 1
   * @throws StoreException if another attempt cannot help
   */
  static void demandRetry(String what, Optional<Throwable> refusal, int attempt) {
    boolean nothingAbove = refusal.filter(error -> ErrorMapper.is(error, Code.NONODE)).isPresent();
    if (refusal.isPresent() && !nothingAbove) {
      throw ErrorMapper.explain(ErrorMapper.Request.READ, "create " + what, refusal.get());
    }
    if (attempt >= ATTEMPTS) {
      throw nothingAbove
          ? new StoreException(
              Outcome.REFUSED, "the chroot of the connect string does not exist", refusal.get())
          : new StoreException(Outcome.NOT_DONE, what + " is deleted repeatedly");
    }
  }

  private CompletableFuture<Optional<Throwable>> create(Handle handle, String level) {
    return handle
        .create(level, NOTHING, acls.apply(level), CreateMode.CONTAINER)
        .handle(
            (created, error) -> {
              if (error == null || ErrorMapper.is(error, Code.NODEEXISTS)) {
                remember(level);
                return Optional.empty();
              }
              return Optional.of(error);
            });
  }

  private void remember(String level) {
    if (known.size() >= LIMIT) {
      known.clear();
    }
    // The levels above exist too, even if the client may not create them.
    known.addAll(Paths.levels(level));
  }

  /** Removes a path and its parents from the cache, since one of them does not exist. */
  void forget(String path) {
    if (!path.isEmpty()) {
      known.removeAll(new ArrayList<>(Paths.levels(path)));
    }
  }
}

package io.tenure.internal.recipe.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenure.BackendRefusedException;
import io.tenure.BackendUnavailableException;
import io.tenure.Expected;
import io.tenure.FencingToken;
import io.tenure.Lease;
import io.tenure.Versioned;
import io.tenure.internal.concurrent.Backoff;
import io.tenure.internal.execution.Names;
import io.tenure.internal.queue.QueueContext;
import io.tenure.internal.queue.ServiceLeases;
import io.tenure.internal.recipe.cell.StoreCells;
import io.tenure.internal.recipe.election.QueueElection;
import io.tenure.internal.recipe.election.QueuedLatch;
import io.tenure.internal.recipe.lock.QueuedLock;
import io.tenure.internal.recipe.task.OpenState;
import io.tenure.internal.recipe.task.ShardedTask;
import io.tenure.internal.recipe.task.TaskTerm;
import io.tenure.spi.Printable;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Fences the paused owners of a service that was divided differently, whose guards use other rows.
/// The threads of the terms call it.
///
/// A cell holds the number of shards that has served last, where 0 or no cell means one leader. If
/// that number differs, one opening runs alone, and its guard also admits the former rows. Each row
/// gets a new token of its own election, because the tokens of two elections cannot be compared,
/// and because a rollback has to find the rows below its own tokens.
final class FormerDivision {
  private static final Pattern COUNT = Pattern.compile("\\d{1,3}");

  private final QueueContext context;
  private final String service;
  private final int shards;

  /// The name of the cell and of the lock.
  private final String key;

  /// This replica's openings wait here, because a long wait for its own lock looks like a deadlock.
  private final AtomicReference<CompletableFuture<?>> turns =
      new AtomicReference<>(CompletableFuture.completedFuture(true));

  /// Prepares the openings of a service with this number of shards, or 0 for one leader.
  FormerDivision(QueueContext context, String service, int shards) {
    this.context = context;
    this.service = service;
    this.shards = shards;
    this.key = ShardedTask.COUNT + "/" + service;
    if (shards > 0 && !isKeyAllowed()) {
      throw new IllegalArgumentException(
          "the name of a sharded service may have at most %d bytes of UTF-8, but has %d"
              .formatted(
                  Names.MAX_BYTES - ShardedTask.COUNT.length() - 1,
                  service.getBytes(UTF_8).length));
    }
  }

  private boolean isKeyAllowed() {
    return key.getBytes(UTF_8).length <= Names.MAX_BYTES;
  }

  /// Runs an opening, once the former division is fenced or this opening is the one to do that.
  <S extends @Nullable Object> Optional<OpenState<S>> fenceAndOpen(
      TaskTerm term, Callable<Optional<OpenState<S>>> opening) throws Exception {
    if (count(read(term)) != shards) {
      CompletableFuture<Void> over = new CompletableFuture<>();
      CompletableFuture<?> ahead = turns.getAndUpdate(it -> CompletableFuture.allOf(it, over));
      // An opening that exceeds its time limit may never return.
      term.onInterrupt(() -> over.complete(null));
      try {
        context.await(ahead);
        if (count(read(term)) != shards) {
          Lease turn = new QueuedLock(context, key).acquire();
          over.thenRun(turn::releaseAsync);
          Optional<Versioned> cell = read(term);
          if (count(cell) != shards) {
            return openAlone(term, cell, opening);
          }
        }
      } finally {
        over.complete(null);
      }
    }
    return opening.call();
  }

  private <S extends @Nullable Object> Optional<OpenState<S>> openAlone(
      TaskTerm term, Optional<Versioned> cell, Callable<Optional<OpenState<S>>> opening)
      throws Exception {
    Optional<OpenState<S>> opened;
    try (var _ = ServiceLeases.admitFormerRows(term.lease, newTokens(count(cell)))) {
      opened = opening.call();
    }
    try {
      if (opened.isPresent() && term.isActive()) {
        record(term.lease, cell);
      }
      return opened;
    } catch (InterruptedException | RuntimeException e) {
      Thread.interrupted();
      opened.ifPresent(OpenState::close);
      throw e;
    }
  }

  private Map<String, FencingToken> newTokens(int former) throws InterruptedException {
    if (former == 0) {
      // The first entry is behind every former leader, and ahead of every later one.
      return Map.of(service, new QueueElection(context, service).leader().orElseThrow().token());
    }
    Map<String, FencingToken> tokens = new HashMap<>();
    for (int shard = 0; shard < former; shard++) {
      String election = ShardedTask.electionOf(service, former, shard);
      try (QueuedLatch latch = new QueuedLatch(context, election)) {
        tokens.put(election, latch.start().await().token());
      }
    }
    return tokens;
  }

  private void record(Lease lease, Optional<Versioned> cell) throws InterruptedException {
    Expected former = cell.map(it -> Expected.version(it.version())).orElse(Expected.absent());
    byte[] count = String.valueOf(shards).getBytes(UTF_8);
    if (!new StoreCells(context).guardedBy(lease).compareAndSwap(key, former, count).swapped()) {
      throw new IllegalStateException("the cell '" + key + "' has changed during the opening");
    }
  }

  private int count(Optional<Versioned> cell) {
    String count = cell.map(Versioned::text).orElse("0");
    if (!COUNT.matcher(count).matches()) {
      throw new IllegalStateException(
          "the cell '%s' must hold the number of shards that has served last, but holds '%s'"
              .formatted(key, Printable.line(count)));
    }
    return Integer.parseInt(count);
  }

  /// One leader needs no right to cells, and no room in its name. It has then never had shards.
  private Optional<Versioned> read(TaskTerm term) throws InterruptedException {
    Backoff backoff = context.backoff();
    while (isKeyAllowed()) {
      try {
        return new StoreCells(context).get(key);
      } catch (BackendUnavailableException e) {
        if (!term.pause(backoff.nextNanos(), new CompletableFuture<>())) {
          throw e;
        }
      } catch (BackendRefusedException e) {
        if (shards > 0) {
          throw e;
        }
        break;
      }
    }
    return Optional.empty();
  }
}

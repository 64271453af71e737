package io.tenure.internal.recipe;

import static java.util.Objects.requireNonNull;

import io.tenure.Candidate;
import io.tenure.LeaderLatch;
import io.tenure.SingletonTask;
import io.tenure.internal.execution.Durations;
import io.tenure.internal.execution.Identity;
import io.tenure.internal.queue.QueueContext;
import io.tenure.internal.queue.QueueObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/*
 * Safety and balance are separate. Each shard is an election of its own, which only its owner leads.
 * Who should enter which of them is a table that the first member publishes with its own entry, and
 * that all members watch. A wrong or late table costs balance, and never makes two owners.
 */

/** Runs a user's work for each shard that belongs to this member. State belongs to the lane. */
public final class ShardedTask implements SingletonTask {
  static final int MAX_SHARDS = 4_096;

  /** The key of the table in the first member's metadata. */
  static final String TABLE = "shards";

  /** What the names of the members take in the table, for more than a hundred of them. */
  private static final int MEMBERS_LENGTH = 1_500;

  private static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final QueueContext context;
  private final QueuedLatch member;
  private final int shards;
  private final ShardWork work;
  private final QueueObserver<List<Candidate>> observer;
  private final Map<Integer, QueuedLatch> owned = new TreeMap<>();
  private final List<CompletableFuture<Void>> leaving = new ArrayList<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final CompletableFuture<Void> completion = new CompletableFuture<>();
  private ShardTable latest;
  private List<Candidate> seen = List.of();
  private boolean closed;

  private ShardedTask(QueuedLatch member, int shards, ShardWork work) {
    this.context = member.context();
    this.member = member;
    this.shards = shards;
    this.work = work;
    this.latest = ShardTable.empty(shards);
    this.observer =
        new QueueObserver<>(
            context.queueReader,
            context.names.election(member.name()),
            member.name(),
            members -> members,
            this::changed,
            Runnable::run);
    context.deliver("SingletonTask.completion", ended, completion);
  }

  public static SingletonTask start(LeaderLatch latch, int shards, ShardWork work) {
    QueuedLatch own = LatchTask.own(latch);
    requireNonNull(work, "work");
    if (shards < 1 || shards > MAX_SHARDS) {
      throw new IllegalArgumentException(
          "a task must have 1 to " + MAX_SHARDS + " shards, not " + shards);
    }
    if (own.isStarted()) {
      throw new IllegalStateException(
          "SingletonTask.startShards needs an unstarted latch, but that of '"
              + own.name()
              + "' was started already");
    }
    // Deployments with another number of shards must not share them.
    QueuedLatch member = own.named(own.name() + "/" + shards);
    ShardedTask task = new ShardedTask(member, shards, work);
    // Reject a name or metadata that is too long here, and not when the first shard begins.
    own.named(task.name(shards - 1));
    task.metadata("0".repeat(2 * shards + MEMBERS_LENGTH));
    member.start();
    member.closed().thenRun(() -> task.context.lane.execute(task::closeInLane));
    task.context.lane.execute(task.observer::begin);
    return task;
  }

  private String name(int shard) {
    return member.name() + "/" + shard;
  }

  /** This client's metadata with a table. */
  private Map<String, String> metadata(String table) {
    byte[] payload = context.config.payload();
    Map<String, String> metadata = new HashMap<>(Identity.decode(payload).metadata());
    metadata.put(TABLE, table);
    Identity.withMetadata(payload, metadata);
    return metadata;
  }

  private void changed(List<Candidate> members) {
    seen = members;
    if (closed || members.isEmpty()) {
      return;
    }
    if (member.revision().isEmpty()) {
      // The view came before the answer to the request that created this member's entry.
      context.after(
          ANSWER_NANOS,
          () -> {
            if (seen == members) {
              changed(members);
            }
          });
      return;
    }
    Optional<ShardTable> published =
        Optional.ofNullable(members.get(0).metadata().get(TABLE))
            .flatMap(text -> ShardTable.decode(text, shards));
    latest = published.orElse(latest);
    List<Long> revisions = members.stream().map(each -> each.token().revision()).toList();
    long own = member.revision().getAsLong();
    if (revisions.get(0) == own) {
      ShardTable next = latest.balanced(revisions);
      if (!published.equals(Optional.of(next))) {
        member.updateMetadata(metadata(next.encode()));
      }
    }
    published.ifPresent(table -> follow(table.ownedBy(own)));
  }

  private void follow(Set<Integer> mine) {
    List.copyOf(owned.keySet()).stream()
        .filter(shard -> !mine.contains(shard))
        .forEach(this::leave);
    mine.stream()
        .filter(shard -> !owned.containsKey(shard) && !context.resources.isClosed())
        .forEach(this::enter);
  }

  private void enter(int shard) {
    QueuedLatch latch = member.named(name(shard));
    owned.put(shard, latch);
    LatchTask.run(latch, OnFailure.RETRY, term -> work.run(term.lease, shard));
  }

  /** The work stops before the shard is released. */
  private void leave(int shard) {
    CompletableFuture<Void> left = requireNonNull(owned.remove(shard)).closeAsync();
    leaving.add(left);
    left.thenRun(() -> context.lane.execute(() -> leaving.remove(left)));
  }

  private void closeInLane() {
    if (!closed) {
      closed = true;
      observer.close();
      List.copyOf(owned.keySet()).forEach(this::leave);
      leaving.add(member.closeAsync());
      CompletableFuture.allOf(leaving.toArray(CompletableFuture<?>[]::new))
          .thenRun(() -> ended.complete(null));
    }
  }

  @Override
  public void close() {
    context.lane.execute(this::closeInLane);
    if (context.dispatcher.isCalling()) {
      // Called by the work itself, or by a callback that the work may be waiting for.
      return;
    }
    try {
      context.awaitEnd(ended, member.drainBoundNanos() + context.config.requestTimeoutNanos());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public CompletionStage<Void> completion() {
    return completion.minimalCompletionStage();
  }

  @Override
  public boolean awaitCompletion(Duration timeout) throws InterruptedException {
    return context.await(completion, Durations.nanos(timeout));
  }
}

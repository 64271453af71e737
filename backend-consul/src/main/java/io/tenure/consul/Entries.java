package io.tenure.consul;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.tenure.consul.RegressionDetector.Mark;
import io.tenure.consul.Transaction.Result;
import io.tenure.spi.Detail;
import io.tenure.spi.Enqueued;
import io.tenure.spi.Entry;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.QueueName;
import io.tenure.spi.QueueView;
import io.tenure.spi.RemovedHeads;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/*
 * A request that timed out may still reach the leader much later: an agent keeps it while there is
 * no leader, and a paused agent has it in its buffer. If an enqueue is applied after the removal of
 * its entry, the orphaned entry blocks the queue until the session ends.
 *
 * So after an unanswered enqueue the core withdraws the entry, which also writes a mark for it,
 * and an enqueue creates its entry only if there is no such mark. Both are transactions, so no
 * entry is left in either order. The mark is held by the session and deleted with it.
 */

/** The entries of one session. */
final class Entries {
  private static final byte[] NOTHING = {};

  private final Agent agent;
  private final Keys keys;
  private final Queues queues;
  private final RegressionDetector age;
  private final SessionRevisionKey revisionKey;
  private final TransactionGroups groups;
  private final String session;

  Entries(
      Agent agent,
      Keys keys,
      Queues queues,
      RegressionDetector age,
      SessionRevisionKey revisionKey,
      String session) {
    this.agent = agent;
    this.keys = keys;
    this.queues = queues;
    this.age = age;
    this.revisionKey = revisionKey;
    this.groups = new TransactionGroups(revisionKey, keys);
    this.session = session;
  }

  CompletableFuture<Enqueued> enqueue(QueueName queue, EntrySpec spec) {
    String what = "enqueue " + spec;
    return enqueue(what, Map.of(queue, spec), creation -> groups.send(what, queue, creation))
        .thenApply(enqueued -> enqueued.get(0));
  }

  /** Creates all entries with one transaction, whose index they share. */
  CompletableFuture<List<Enqueued>> enqueueAll(Map<QueueName, EntrySpec> specs) {
    String what = "enqueue " + specs;
    return enqueue(what, specs, creation -> revisionKey.send(creation, what))
        .thenCompose(
            enqueued ->
                enqueued.stream().map(it -> it.self().order()).distinct().count() == 1
                    ? CompletableFuture.completedFuture(enqueued)
                    : startAgain(enqueued, specs));
  }

  /**
   * A part was left from an earlier attempt. The core asks for all again, if it still wants them.
   */
  private CompletableFuture<List<Enqueued>> startAgain(
      List<Enqueued> enqueued, Map<QueueName, EntrySpec> specs) {
    return CompletableFuture.allOf(
            enqueued.stream().map(it -> remove(it.self(), false)).toArray(CompletableFuture[]::new))
        .thenApply(
            deleted -> {
              throw new StoreException(Outcome.NOT_DONE, "a part of " + specs + " was deleted");
            });
  }

  private CompletableFuture<List<Enqueued>> enqueue(
      String what,
      Map<QueueName, EntrySpec> specs,
      Function<Transaction, CompletableFuture<Result>> send) {
    Mark sentAt = age.mark();
    return lock(what, specs, send)
        // A queue inside another one is returned twice if both were requested.
        .thenApply(pairs -> specs.size() == 1 ? pairs : pairs.stream().distinct().toList())
        .thenCompose(
            pairs -> {
              List<Enqueued> enqueued =
                  specs.entrySet().stream()
                      .map(each -> enqueued(each.getKey(), each.getValue(), pairs))
                      .toList();
              return enqueued.stream().allMatch(it -> hasEqualCopy(it.self(), pairs))
                  ? CompletableFuture.completedFuture(enqueued)
                  : startAgain(enqueued, specs);
            })
        .thenCompose(enqueued -> checkAge(sentAt, enqueued.get(0)).thenApply(checked -> enqueued));
  }

  /**
   * An attempt that an agent without old keys has answered leaves no copy, and one through another
   * agent would then add it at another place of the old queue.
   */
  private boolean hasEqualCopy(Entry own, List<Pair> pairs) {
    return keys.copy(own)
        .flatMap(copy -> pairs.stream().filter(pair -> pair.key().equals(copy)).findFirst())
        .filter(copy -> copy.createIndex() != own.order())
        .isEmpty();
  }

  private CompletableFuture<List<Pair>> lock(
      String what,
      Map<QueueName, EntrySpec> specs,
      Function<Transaction, CompletableFuture<Result>> send) {
    return withCopies(specs.keySet(), copies -> lock(what, specs, send, copies));
  }

  /** Sends a request that includes the copies of entries, if there are any and can be. */
  private <T> CompletableFuture<T> withCopies(
      Collection<QueueName> changed, Function<Boolean, CompletableFuture<T>> request) {
    return changed.stream().anyMatch(queue -> Keys.hasOldKey(queue.path()))
        ? agent.escapedKeys().withOldKeys(request)
        : request.apply(false);
  }

  /** Creates entries and reads their queues, in one request unless the queues are too large. */
  private CompletableFuture<List<Pair>> lock(
      String what,
      Map<QueueName, EntrySpec> specs,
      Function<Transaction, CompletableFuture<Result>> send,
      boolean copies) {
    Transaction creation = new Transaction();
    Transaction withoutQueues = new Transaction();
    specs.forEach(
        (queue, spec) -> {
          Transaction lock = lock(spec, queue, copies);
          withoutQueues.addAll(lock);
          creation.addAll(lock).getTree(keys.queue(queue));
          keys.oldQueue(queue).filter(old -> copies).ifPresent(creation::getTree);
        });
    if (creation.size() >= Transaction.MAX_SIZE) {
      return lockAndRead(what, specs, withoutQueues);
    }
    return send.apply(creation)
        .thenApply(result -> madeBy(specs, result))
        .exceptionallyCompose(
            error ->
                ErrorMapper.isTooLarge(error)
                    ? lockAndRead(what, specs, withoutQueues)
                    : CompletableFuture.failedFuture(error));
  }

  private CompletableFuture<List<Pair>> lockAndRead(
      String what, Map<QueueName, EntrySpec> specs, Transaction lock) {
    return revisionKey
        .send(lock, what)
        .thenApply(result -> madeBy(specs, result))
        .thenCompose(own -> read(what, specs.keySet()));
  }

  private CompletableFuture<List<Pair>> read(String what, Collection<QueueName> all) {
    CompletableFuture<List<Pair>> pairs = CompletableFuture.completedFuture(List.of());
    for (QueueName queue : all) {
      pairs =
          pairs.thenCombine(
              queues.read(what, queue),
              (others, now) -> Stream.concat(others.stream(), now.pairs().stream()).toList());
    }
    return pairs;
  }

  private Transaction lock(EntrySpec spec, QueueName queue, boolean copies) {
    Transaction lock =
        new Transaction()
            .checkNotExists(keys.withdrawn(queue, spec.id()))
            .lock(keys.entry(queue, spec), spec.payload(), session);
    keys.copy(queue, spec.kind(), spec.id())
        .filter(copy -> copies)
        .ifPresent(copy -> lock.lock(copy, spec.payload(), session, Pair.COPY));
    return lock;
  }

  private static List<Pair> madeBy(Map<QueueName, EntrySpec> specs, Result result) {
    if (result.failure() != null) {
      throw new StoreException(
          Outcome.REFUSED,
          "an entry of "
              + specs.values()
              + " was withdrawn, or belongs to another session: "
              + result.failure());
    }
    return result.pairs();
  }

  private Enqueued enqueued(QueueName queue, EntrySpec spec, List<Pair> pairs) {
    String key = keys.entry(queue, spec);
    long order =
        pairs.stream()
            .filter(pair -> pair.key().equals(key) && isHeldHere(pair))
            .findFirst()
            .orElseThrow(
                () ->
                    new StoreException(
                        Outcome.UNKNOWN,
                        "the entry " + spec + " is not shown as one of the session " + session))
            .createIndex();
    Entry self = new Entry(queue, spec.id(), spec.kind(), order, order, session, Optional.empty());
    List<Pair> older = pairs.stream().filter(pair -> pair.createIndex() < order).toList();
    List<Entry> ahead = Queues.entries(keys, queue, older, Detail.NAMES);
    List<String> prefixes = keys.prefixes(queue);
    long version =
        pairs.stream()
            .filter(pair -> prefixes.stream().anyMatch(pair.key()::startsWith))
            .mapToLong(Pair::modifyIndex)
            .max()
            .orElse(order);
    return new Enqueued(self, ahead, version);
  }

  private boolean isHeldHere(Pair pair) {
    return pair.holder().equals(Optional.of(session));
  }

  /**
   * A new entry has a greater index than all earlier answers. Otherwise it is an old one after a
   * retry, or the store lost history.
   */
  private CompletableFuture<Enqueued> checkAge(Mark sentAt, Enqueued enqueued) {
    long index = enqueued.self().order();
    age.wrote(sentAt, index);
    return index > sentAt.index()
        ? CompletableFuture.completedFuture(enqueued)
        : age.ask()
            .handle(
                (known, error) -> {
                  if (error != null) {
                    throw new StoreException(
                        Outcome.UNKNOWN, "whether the store went back is not known", error);
                  }
                  return enqueued;
                });
  }

  /**
   * Reads whether an own entry is at the head of its queue, because its predecessor was.
   *
   * @return empty if the queue has to be read to find out
   */
  CompletableFuture<Optional<QueueView>> readHead(Entry own, Entry predecessor) {
    String key = keys.entry(own);
    String removedHeads = keys.revisionKey(Keys.session(predecessor));
    return new Transaction()
        .get(key)
        .get(removedHeads)
        .read(agent, "read the predecessor of " + own)
        .thenApply(result -> new Snapshot(result.pairs(), 0))
        .thenApply(
            now ->
                now.find(removedHeads)
                    .filter(
                        pair ->
                            RemovedHeads.contains(new String(pair.bytes(), US_ASCII), predecessor))
                    .flatMap(pair -> now.find(keys, own))
                    .filter(this::isHeldHere)
                    .map(pair -> new QueueView(List.of(own), pair.modifyIndex())));
  }

  /**
   * Removes an entry, and no later one with the same id, since each write has its own index.
   *
   * @param isHead whether nothing is ahead of it
   */
  CompletableFuture<Boolean> remove(Entry own, boolean isHead) {
    return delete(own, own.order(), isHead)
        .thenCompose(
            result ->
                result.failure() == null
                    ? CompletableFuture.completedFuture(true)
                    : deleteIfUpdated(own, isHead));
  }

  private CompletableFuture<Result> delete(Entry own, long written, boolean isHead) {
    return withCopies(
        List.of(own.queue()),
        copies -> {
          Transaction deletion = new Transaction().delete(keys.entry(own), written);
          keys.copy(own).filter(copy -> copies).ifPresent(deletion::delete);
          return groups.send(
              "remove " + own, own.queue(), isHead ? deletion.deletesHead(own) : deletion);
        });
  }

  private CompletableFuture<Boolean> deleteIfUpdated(Entry own, boolean isHead) {
    String what = "remove " + own;
    return agent
        .read(what, new KeyRange(keys.entry(own), KeyRange.Scope.KEY))
        .thenCompose(
            now ->
                now.find(keys, own)
                    .filter(this::isHeldHere)
                    .map(updated -> delete(own, updated.modifyIndex(), isHead))
                    .map(deletion -> deletion.thenApply(result -> result.requireApplied(what)))
                    .orElse(CompletableFuture.completedFuture(false)));
  }

  CompletableFuture<Boolean> withdraw(QueueName queue, String entryId) {
    String what = "withdraw " + entryId;
    String mark = keys.withdrawn(queue, entryId);
    return revisionKey
        .send(new Transaction().lock(mark, NOTHING, session), what)
        .thenCompose(
            result -> {
              result.requireApplied(what);
              return queues.read(what, queue);
            })
        .thenCompose(
            now -> {
              List<Pair> ours = now.pairs().stream().filter(this::isHeldHere).toList();
              return Queues.entries(keys, queue, ours, Detail.NAMES).stream()
                  .filter(entry -> entry.id().equals(entryId))
                  .findFirst()
                  .map(entry -> remove(entry, false))
                  .orElse(CompletableFuture.completedFuture(false));
            });
  }

  CompletableFuture<@Nullable Void> update(Entry own, byte[] payload) {
    String what = "update " + own;
    String key = keys.entry(own);
    return withCopies(
            List.of(own.queue()),
            copies -> {
              Transaction update =
                  new Transaction().checkSession(key, session).lock(key, payload, session);
              keys.copy(own)
                  .filter(copy -> copies)
                  .ifPresent(copy -> update.lock(copy, payload, session, Pair.COPY));
              return revisionKey.send(update, what);
            })
        .<@Nullable Void>thenApply(
            result -> {
              result.requireApplied(what);
              return null;
            });
  }
}

package io.tenure.consul;

import com.google.gson.annotations.SerializedName;
import io.tenure.Subscription;
import io.tenure.consul.Cells.Writer;
import io.tenure.consul.ErrorMapper.Request;
import io.tenure.consul.RegressionDetector.Mark;
import io.tenure.spi.Enqueued;
import io.tenure.spi.Entry;
import io.tenure.spi.EntryListener;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.Mutation;
import io.tenure.spi.QueueName;
import io.tenure.spi.QueueView;
import io.tenure.spi.StoreConnection;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import io.tenure.spi.StoreSession;
import io.tenure.spi.WriteOutcome;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A session in Consul, without health checks, whose end deletes the keys it holds.
 *
 * <p>The leader keeps a session for twice its TTL after its last renewal, or after its own
 * election. A renewal proves only one TTL: the second one covers answers of a leader that was
 * replaced without knowing it.
 */
final class ConsulSession implements StoreSession {
  private final String id;
  private final Duration ttl;
  private final Agent agent;
  private final Keys keys;
  private final RegressionDetector age;
  private final Mark openedAt;
  private final SessionRevisionKey revisionKey;
  private final Entries entries;
  private final Cells cells;
  private final Followers followers;
  private final Set<EntryWatch> entryWatches = ConcurrentHashMap.newKeySet();
  private final AtomicInteger heartbeats = new AtomicInteger();
  private final CompletableFuture<StoreException> ended;
  private final AtomicBoolean closing = new AtomicBoolean();
  private final CompletableFuture<@Nullable Void> closed = new CompletableFuture<>();

  /** The used part of a session in Consul's JSON. */
  record Shown(@SerializedName("ID") String id) {}

  /**
   * Wraps a session that was created.
   *
   * @param openedAt the state of the store before the session was requested
   */
  ConsulSession(Store.Parts store, Mark openedAt, String id, Duration ttl) {
    this.id = id;
    this.ttl = ttl;
    this.agent = store.agent();
    this.keys = store.keys();
    this.age = store.age();
    this.openedAt = openedAt;
    this.ended = openedAt.regressed();
    this.revisionKey = new SessionRevisionKey(agent, keys, age, id);
    this.entries = new Entries(agent, keys, store.queues(), age, revisionKey, id);
    this.cells = store.cells();
    this.followers = store.followers();
  }

  @Override
  public String id() {
    return id;
  }

  @Override
  public Duration ttl() {
    return ttl;
  }

  @Override
  public Duration validityFromOpen() {
    return ttl;
  }

  @Override
  public CompletionStage<Duration> heartbeat() {
    // One read with each renewal: alternately the session's last write and the store's index.
    if (heartbeats.getAndIncrement() % 2 == 0 || !revisionKey.look()) {
      age.look();
    }
    return request(() -> agent.renew(id).thenCompose(this::renewed));
  }

  /**
   * A server that was just elected does not know sessions of log entries that it has yet to apply.
   * It has applied them when it answers the read of the store's index, which also shows whether the
   * store was replaced.
   */
  private CompletableFuture<Duration> renewed(Reply reply) {
    return isNotFound(reply)
        ? age.ask().thenCompose(ready -> agent.renew(id)).thenApply(this::proved)
        : CompletableFuture.completedFuture(proved(reply));
  }

  /** A proxy may answer "not found" too, and may repeat the address. */
  private boolean isNotFound(Reply reply) {
    return reply.status() == 404 && reply.body().contains("Session id '" + id + "' not found");
  }

  /** Only the session in the answer proves it, since the answer may come from a proxy. */
  private Duration proved(Reply reply) {
    String what = "renew the session " + id;
    if (isNotFound(reply)) {
      throw gone("renew it");
    }
    if (!reply.isOk()) {
      throw ErrorMapper.refused(Request.READ, what, reply);
    }
    if (Arrays.stream(Json.read(reply.body(), Shown[].class)).noneMatch(it -> it.id().equals(id))) {
      throw new StoreException(Outcome.NOT_DONE, "cannot " + what + ": " + reply);
    }
    return ttl;
  }

  /** Detected by the store's index, or by the first request that fails for that reason. */
  @Override
  public CompletionStage<StoreException> ended() {
    return ended.minimalCompletionStage();
  }

  @Override
  public CompletionStage<Enqueued> enqueue(QueueName queue, EntrySpec spec) {
    return request(() -> entries.enqueue(queue, spec));
  }

  @Override
  public CompletionStage<List<Enqueued>> enqueueAll(Map<QueueName, EntrySpec> specs) {
    Map<QueueName, EntrySpec> copy = new LinkedHashMap<>(specs);
    return request(() -> entries.enqueueAll(copy));
  }

  @Override
  public CompletionStage<Boolean> remove(Entry own) {
    return request(() -> entries.remove(own, false));
  }

  @Override
  public CompletionStage<Boolean> removeHead(Entry own) {
    return request(() -> entries.remove(own, true));
  }

  @Override
  public CompletionStage<QueueView> readAgain(
      Entry own, Entry predecessor, StoreConnection connection) {
    return request(() -> entries.readHead(own, predecessor))
        .thenCompose(
            head ->
                head.map(CompletableFuture::completedStage)
                    .orElseGet(() -> StoreSession.super.readAgain(own, predecessor, connection)));
  }

  @Override
  public CompletionStage<Boolean> withdraw(QueueName queue, String entryId) {
    return request(() -> entries.withdraw(queue, entryId));
  }

  @Override
  public CompletionStage<@Nullable Void> update(Entry own, byte[] payload) {
    byte[] copy = payload.clone();
    return request(() -> entries.update(own, copy));
  }

  @Override
  public Subscription watch(Entry entry, long fromVersion, EntryListener listener) {
    EntryWatch departure =
        new EntryWatch(keys, entry, listener, entryWatches, () -> request(age::ask));
    entryWatches.add(departure);
    if (!closing.get()) {
      followers.follow(departure, fromVersion);
    }
    // The session may have been closed meanwhile, before or after it registered this wait.
    if (closing.get()) {
      departure.fail(gone("watch an entry"));
    }
    return departure;
  }

  @Override
  public CompletionStage<WriteOutcome> write(Optional<Entry> guard, List<Mutation> writes) {
    Writer writer = new Writer(id, guard);
    return request(() -> cells.write(Optional.of(writer), List.copyOf(writes)));
  }

  /** Sends a request, and fails it if the session is known to have ended before or afterwards. */
  private <T extends @Nullable Object> CompletableFuture<T> request(
      Supplier<CompletableFuture<T>> send) {
    if (closing.get()) {
      return CompletableFuture.failedFuture(gone("use it"));
    }
    try {
      RegressionDetector.requireSameEpoch(openedAt);
      return send.get()
          .handle(
              (answer, error) -> {
                RegressionDetector.requireSameEpoch(openedAt);
                if (error != null) {
                  StoreException known =
                      ErrorMapper.lost(Request.WRITE, "use the session " + id, error);
                  if (known.outcome() == Outcome.SESSION_GONE) {
                    ended.complete(known);
                  }
                  throw known;
                }
                return answer;
              });
    } catch (StoreException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private StoreException gone(String what) {
    return new StoreException(
        Outcome.SESSION_GONE, "cannot " + what + ": the session " + id + " has ended");
  }

  /**
   * Sends a request each time until Consul has confirmed it, which it also does if the session does
   * not exist.
   */
  @Override
  public CompletionStage<@Nullable Void> close() {
    if (closing.compareAndSet(false, true)) {
      entryWatches.forEach(departure -> departure.fail(gone("watch an entry")));
    }
    if (closed.isDone()) {
      return closed();
    }
    String what = "destroy the session " + id;
    return agent
        .destroySession(what, id)
        .<@Nullable Void>thenApply(
            reply -> {
              if (ErrorMapper.isDenied(reply.body())) {
                throw ErrorMapper.refused(Request.WRITE, what, reply);
              }
              // Other answers may come from a proxy while the agent is down.
              if (!reply.isOk() || !reply.body().strip().equals("true")) {
                throw new StoreException(Outcome.UNKNOWN, "cannot " + what + ": " + reply);
              }
              closed.complete(null);
              return null;
            });
  }

  /** Completes when the session has been closed. */
  CompletionStage<@Nullable Void> closed() {
    return closed.minimalCompletionStage();
  }

  @Override
  public String toString() {
    return "ConsulSession[" + id + "]";
  }
}

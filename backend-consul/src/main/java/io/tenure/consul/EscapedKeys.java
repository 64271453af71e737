package io.tenure.consul;

import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Requests for keys with percent signs, which not every agent treats alike.
 *
 * <p>In URLs, Consul 1.21.5 refuses these keys, and 1.12.0 to 1.12.2 decode them twice and look for
 * another key. So they are read with transactions. Only a blocking query needs a URL. It is not
 * believed when it finds nothing, and its followers share a query without escapes if the agent
 * cannot answer it.
 *
 * <p>Newer agents refuse {@linkplain Keys old keys} also in transactions. Thread-safe.
 */
final class EscapedKeys {
  private final Agent agent;

  /** Agents that have found such a key for a query. */
  private final Set<URI> reading = ConcurrentHashMap.newKeySet();

  /** Agents that have refused an old key in a transaction. */
  private final Set<URI> refusing = ConcurrentHashMap.newKeySet();

  /** The agent does not accept a key's name. */
  static final class KeyRefusedException extends IOException {
    private static final long serialVersionUID = 1L;
    private final URI address;

    KeyRefusedException(Reply reply) {
      super("the agent does not accept the name of a key");
      this.address = reply.agent();
    }

    /** The agent that has refused a request for this reason, if it is the reason. */
    static Optional<URI> address(Throwable error) {
      return ErrorMapper.unwrap(error).getCause() instanceof KeyRefusedException refused
          ? Optional.of(refused.address)
          : Optional.empty();
    }
  }

  EscapedKeys(Agent agent) {
    this.agent = agent;
  }

  /** Forgets what is known of an agent, which may have been replaced by another version. */
  void forget(URI address) {
    reading.remove(address);
    refusing.remove(address);
  }

  /** Reads a key or prefix linearizably. */
  CompletableFuture<Snapshot> read(String what, KeyRange range) {
    return switch (range.scope()) {
      case NAMES -> agent.read(what, range.withoutEscapes()).thenApply(now -> now.within(range));
      case TREE -> trees(what, List.of(range.path()));
      case KEY ->
          new Transaction().get(range.path()).read(agent, what).thenApply(it -> one(what, it));
    };
  }

  /** Reads several prefixes at one moment. */
  CompletableFuture<Snapshot> trees(String what, List<String> prefixes) {
    Transaction reads = new Transaction();
    prefixes.forEach(reads::getTree);
    return reads
        .read(agent, what)
        .thenApply(
            result -> {
              result.requireApplied(what);
              return Snapshot.of(result.pairs());
            });
  }

  private static Snapshot one(String what, Transaction.Result result) {
    if (result.failure() != null && !result.failure().isMissingKey()) {
      result.requireApplied(what);
    }
    if (result.failure() == null && result.pairs().isEmpty()) {
      throw new StoreException(
          Outcome.REFUSED, "cannot " + what + ": Permission denied: this token may not read it");
    }
    return Snapshot.of(result.pairs());
  }

  /** Waits for a change of a range, in the calling thread; see {@link Agent#await}. */
  Snapshot await(Call call, String what, KeyRange range, long index) {
    // An agent that looks for another key would only answer when the wait is over.
    boolean isKnown = reading.contains(call.address());
    Snapshot now = agent.query(call, what, range, isKnown ? index : 0);
    if (!now.pairs().isEmpty()) {
      reading.add(call.address());
    } else if (!agent.read(what, range).join().pairs().isEmpty()) {
      reading.remove(call.address());
      throw new StoreException(
          Outcome.NOT_DONE, "cannot " + what + ": " + call.address() + " looks for another key");
    }
    return now;
  }

  /**
   * Sends a request that includes old keys, unless the agent refuses them.
   *
   * @param request gets whether to include them
   */
  <T> CompletableFuture<T> withOldKeys(Function<Boolean, CompletableFuture<T>> request) {
    if (refusing.contains(agent.address())) {
      return request.apply(false);
    }
    return request
        .apply(true)
        .exceptionallyCompose(
            error ->
                isRefused(error) ? withOldKeys(request) : CompletableFuture.failedFuture(error));
  }

  /** Whether a request failed because of an old key; the agent will not be sent any more. */
  boolean isRefused(Throwable error) {
    Optional<URI> refused = KeyRefusedException.address(error);
    refused.ifPresent(refusing::add);
    return refused.isPresent();
  }
}

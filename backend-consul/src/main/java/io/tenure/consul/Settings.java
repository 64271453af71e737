package io.tenure.consul;

import static java.util.Objects.requireNonNull;

import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.apache.http.impl.client.HttpClientBuilder;

/**
 * The settings of a backend.
 *
 * @param addresses the agents', at least one
 * @param token called for each request; an empty one is not sent
 * @param tls called for each new connection; empty for the JVM's trust store
 * @param http customizes the HTTP clients
 * @param shortestTtl the servers' session_ttl_min
 * @param longestWait the longest duration of a blocking query
 * @param threads the thread factory for each job
 * @param lent creates connections of the application's client, if that is used
 */
record Settings(
    List<URI> addresses,
    String root,
    Supplier<String> token,
    Optional<Supplier<SSLContext>> tls,
    Optional<String> datacenter,
    Optional<String> namespace,
    Consumer<HttpClientBuilder> http,
    Duration shortestTtl,
    Duration longestWait,
    Function<String, ThreadFactory> threads,
    Optional<Function<ThreadFactory, Http>> lent) {
  /** The application needs its connections too. */
  private static final int DEDICATED_QUERIES_ON_LENT = 2;

  /** Creates the connections for a kind of request. */
  Http connections(String job, int size) {
    return lent.map(client -> client.apply(threads.apply(job + "-api")))
        .orElseGet(() -> new OwnHttp(this, size));
  }

  /** How many waits may have a separate query. */
  int dedicatedQueries() {
    return lent.isPresent() ? DEDICATED_QUERIES_ON_LENT : ConnectionBudget.MAX_DEDICATED_QUERIES;
  }

  /** The record's default text would contain the token's supplier. */
  @Override
  public String toString() {
    return addresses + " " + root;
  }

  /** Calls a user's supplier. */
  static <T> T ask(Supplier<T> source, String what) {
    try {
      return requireNonNull(source.get(), what);
    } catch (RuntimeException e) {
      throw new StoreException(Outcome.NOT_DONE, "the supplier of the " + what + " failed", e);
    }
  }
}

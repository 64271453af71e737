package io.tenure.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Uses the channel of the application's jetcd client.
record JetcdTransport(Client client) implements Transport {
  /// Returns whether Vert.x 5 is on the class path. jetcd's stubs need it, but some frameworks,
  /// such as Quarkus 3, impose Vert.x 4.
  static boolean hasCompatibleVertx() {
    try {
      Class.forName("io.vertx.core.internal.ContextInternal", false, Client.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException _) {
      return false;
    }
  }

  @Override
  public CompletableFuture<GrpcChannel> channel(String root, Duration timeout) {
    return ChannelInterceptor.INSTANCE.probe(client, root, timeout);
  }

  /// Makes jetcd renew its authentication token, by sending a read through jetcd's own API. If etcd
  /// refuses that read because the token has expired, jetcd fetches a new token.
  @Override
  public CompletableFuture<?> renewToken(String root) {
    return client.getKVClient().get(ByteSequence.from(ChannelInterceptor.key(root), UTF_8));
  }

  @Override
  public void close() {
    client.close();
  }
}

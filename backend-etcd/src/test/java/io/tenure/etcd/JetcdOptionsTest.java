package io.tenure.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.ClientBuilder;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.tenure.testkit.Eventually;
import io.tenure.testkit.server.NeedsStore;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What becomes of the options of [EtcdBackend.Builder#client].
@NeedsStore("etcd")
@Tag("full")
class JetcdOptionsTest extends StoreTest {
  /// Notes the method of each call, and its headers that begin with `x-`.
  private static final class Calls implements ClientInterceptor {
    final Set<String> seen = ConcurrentHashMap.newKeySet();

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<A> listener, Metadata headers) {
          super.start(listener, headers);
          List<String> own =
              headers.keys().stream().filter(key -> key.startsWith("x-")).sorted().toList();
          seen.add(method.getBareMethodName() + " " + own);
        }
      };
    }
  }

  private void readWith(Consumer<ClientBuilder> options) {
    EtcdBackend backend = EtcdBackend.builder(server.url()).client(options).build();
    assertThat(Eventually.answer(started(backend, TTL, Eventually.BOUND).get("absent"))).isEmpty();
  }

  @Test
  void theOptionsForTheLoginGoWithNoOtherCall() {
    Calls all = new Calls();
    Calls logins = new Calls();
    ByteSequence word = Etcd.bytes("app");

    readWith(jetcd ->
        jetcd
            .user(word)
            .password(word)
            .header("x-all", "1")
            .authHeader("x-login", "1")
            .interceptor(all)
            .authInterceptors(logins));

    assertThat(logins.seen).containsExactly("Authenticate [x-all, x-login]");
    assertThat(all.seen)
        .containsExactlyInAnyOrder("Authenticate [x-all, x-login]", "Range [x-all]");
  }

  @Test
  void theApplicationsExecutorIsNotUsed() {
    ExecutorService closed = Executors.newSingleThreadExecutor();
    closed.shutdown();

    readWith(jetcd -> jetcd.executorService(closed));

    assertThat(new OwnClient(List.of(server.url())).source().apply(TIMEOUT).client(0))
        .satisfies(Transport::close)
        .isInstanceOf(NettyTransport.class);
  }
}

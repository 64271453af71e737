package io.tenure.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.tenure.testkit.Eventually;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The sizes at which Tenure compacts. The server is real, but its sizes and quota are imitated.
@NeedsStore("etcd")
@Tag("full")
class CompactionLimitsTest extends StoreTest {
  private static final long QUOTA_MIB = 4_800;
  private static final long NO_QUOTA = 0;

  /// A client with a root of its own, to which the server seems to have certain sizes.
  private final class Writer implements ClientInterceptor {
    private final String root = UUID.randomUUID().toString();
    private final Interference sent = new Interference();
    private final long quotaMib;
    private final Compaction compaction;
    private volatile long usedMib;
    private volatile long fileMib;

    Writer(String url, long quotaMib) {
      this.quotaMib = quotaMib;
      OwnClient client = new OwnClient(List.of(url));
      client.custom(jetcd -> jetcd.interceptor(sent).interceptor(this));
      Connection.Source source = client.source().apply(Eventually.BOUND);
      Connection connection =
          closeLater(Connection.own(source, 0, root, Eventually.BOUND, System::nanoTime));
      compaction =
          new Requests(connection, new RegressionDetector(), Eventually.BOUND).compaction();
    }

    void checkAt(long usedMib, long fileMib) {
      this.usedMib = usedMib;
      this.fileMib = fileMib;
      compaction.wrote(256 << 10, 1);
      Eventually.answer(compaction.latestCheck());
    }

    long compactions() {
      return sent.requests.stream().filter(CompactionRequest.class::isInstance).count();
    }

    boolean hasMark() {
      return !etcd.keys(root + "/.withdrawn/.history/").isEmpty();
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<A> listener, Metadata headers) {
          super.start(imitating(listener), headers);
        }
      };
    }

    @SuppressWarnings("unchecked") // A status is replaced by a status.
    private <A> ClientCall.Listener<A> imitating(ClientCall.Listener<A> listener) {
      return new SimpleForwardingClientCallListener<>(listener) {
        @Override
        public void onMessage(A answer) {
          super.onMessage(answer instanceof StatusResponse real ? (A) imitated(real) : answer);
        }
      };
    }

    private StatusResponse imitated(StatusResponse real) {
      UnknownFieldSet.Builder unknown = UnknownFieldSet.newBuilder();
      if (quotaMib != NO_QUOTA) {
        unknown.addField(12, varint(quotaMib << 20));
      }
      return real.toBuilder()
          .setDbSizeInUse(usedMib << 20)
          .setDbSize(fileMib << 20)
          .setUnknownFields(unknown.build())
          .build();
    }

    private static UnknownFieldSet.Field varint(long value) {
      return UnknownFieldSet.Field.newBuilder().addVarint(value).build();
    }
  }

  private void compactByHand() {
    etcd.put("other", new byte[1]);
    etcd.compact();
  }

  @ParameterizedTest
  @CsvSource({"1999, false", "2000, true"})
  void theMarkIsKeptFromFiveTwelfthsOn(long usedMib, boolean hasMark) {
    Writer writer = new Writer(server.url(), QUOTA_MIB);

    writer.checkAt(usedMib, QUOTA_MIB);

    assertThat(writer.hasMark()).isEqualTo(hasMark);
  }

  @ParameterizedTest
  @CsvSource({
    "2900, 3200, 4000, 1",
    "2901, 3200, 4000, 0",
    "2000, 3199, 4000, 0",
    "2000, 3999, 3999, 0"
  })
  void aCompactionNeedsAllThreeSizesWhoeverHasCompactedBefore(
      long markedMib, long usedMib, long fileMib, int compactions) {
    compactByHand();
    Writer writer = new Writer(server.url(), QUOTA_MIB);
    writer.checkAt(markedMib, fileMib);

    writer.checkAt(usedMib, fileMib);

    assertThat(writer.compactions()).isEqualTo(compactions);
  }

  @Test
  void behindTheProxyARevisionThatIsCompactedAlreadyGetsANewMark() throws Exception {
    Writer writer = new Writer(closeLater(GrpcProxy.to(server)).url(), QUOTA_MIB);
    writer.checkAt(2_000, 2_000);
    compactByHand();

    writer.checkAt(4_000, 4_000);
    writer.checkAt(4_001, 4_001);

    assertThat(writer.compactions()).isOne();
  }

  @Test
  void withoutAQuotaAClusterThatWasCompactedIsLeftAlone() {
    compactByHand();
    Writer writer = new Writer(server.url(), NO_QUOTA);

    writer.checkAt(512, 512);
    writer.checkAt(5_000, 5_000);

    assertThat(writer.hasMark()).isFalse();
    assertThat(writer.compactions()).isZero();
  }

  @Test
  void withoutAQuotaAWholeHistoryIsCompactedByQuartersOfTheDefault() {
    try (StoreServer fresh = Servers.etcd().unsafeNoFsync().start()) {
      Writer writer = new Writer(fresh.url(), NO_QUOTA);
      for (long usedMib : new long[] {511, 512, 1_023}) {
        writer.checkAt(usedMib, usedMib);
      }
      assertThat(writer.compactions()).isZero();

      writer.checkAt(1_024, 1_024);

      assertThat(writer.compactions()).isOne();
    }
  }
}

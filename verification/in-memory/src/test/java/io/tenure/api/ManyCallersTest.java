package io.tenure.api;

import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.Lease;
import io.tenure.testkit.Eventually;
import io.tenure.testkit.FaultyBackend;
import io.tenure.testkit.StoreCall;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ManyCallersTest {
  private static final int READERS = 500;
  private static final int MAX_ENTERING = 32;

  @AutoClose private final Replicas replicas = new Replicas();
  private final FaultyBackend backend = FaultyBackend.around(replicas.store);
  private final CoordinationClient client = replicas.join(backend, builder -> builder);

  private List<CompletableFuture<Lease>> requestReads() {
    return Stream.generate(client.lock("x").shared()::acquireAsync).limit(READERS).toList();
  }

  private static void assertAllHoldTogether(List<CompletableFuture<Lease>> readers) {
    readers.forEach(Eventually::answer);
    assertThat(readers).allMatch(reader -> reader.join().isHeld());
  }

  @Test
  void fewReadersWaitInTheStoreButAllHoldTogether() throws InterruptedException {
    Lease writer = replicas.join().lock("x").acquire();
    List<CompletableFuture<Lease>> readers = requestReads();
    eventually(
        () -> assertThat(backend.calls(StoreCall.ENQUEUE)).isGreaterThanOrEqualTo(MAX_ENTERING));
    assertThat(client.leases()).isEmpty();
    assertThat(backend.calls(StoreCall.ENQUEUE)).isEqualTo(MAX_ENTERING);

    writer.close();

    assertAllHoldTogether(readers);
    assertThat(backend.calls(StoreCall.ENQUEUE)).isEqualTo(READERS);
    assertThat(backend.calls(StoreCall.READ)).isLessThanOrEqualTo(2 * MAX_ENTERING);
  }

  @Test
  void readersBehindAWriterOfTheirOwnClientAllHoldTogether() throws InterruptedException {
    Lease writer = client.lock("x").acquire();
    List<CompletableFuture<Lease>> readers = requestReads();
    writer.close();
    assertAllHoldTogether(readers);
  }
}

package io.tenure.cas;

import static io.tenure.cas.Answers.answer;
import static io.tenure.cas.Answers.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.internal.cas.Keys;
import io.tenure.internal.cas.Row;
import io.tenure.internal.cas.Settings;
import io.tenure.spi.StoreException.Outcome;
import io.tenure.spi.StoreSession;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** What clients do when a store may have lost writes. */
class QuarantineTest {
  private static final Duration SHORT = Duration.ofSeconds(20);
  private static final Duration LONG = Duration.ofSeconds(60);

  private final ManualStore store = new ManualStore();

  private static boolean canUse(ManualStore.Client client) {
    return !client.connection.get("cell").toCompletableFuture().isCompletedExceptionally();
  }

  /** Asserts that the store is closed to a client for exactly this time from now on. */
  private void assertWaits(ManualStore.Client client, Duration time) {
    canUse(client); // This request notices a change of the server.
    assertThat(canUse(client)).isFalse();
    store.advance(time.minusMillis(1));
    assertThat(canUse(client)).isFalse();
    store.advance(Duration.ofMillis(1));
    assertThat(canUse(client)).isTrue();
  }

  private ManualStore.Client admitted(Duration quarantine) {
    ManualStore.Client client = store.client(ManualStore.quarantined(quarantine));
    assertWaits(client, quarantine);
    return client;
  }

  @Test
  void aWaitingClientSaysWhyItWaits() {
    ManualStore.Client client = store.client(ManualStore.quarantined(SHORT));

    assertThat(failure(client.connection.openSession()))
        .hasMessageContaining("the store is in quarantine for 20 more seconds");
    assertThat(client.connection.problems()).singleElement().asString().contains("in quarantine");
    store.advance(SHORT);
    client.session();
    assertThat(client.connection.problems()).isEmpty();
  }

  @Test
  void aFailoverEndsTheSessionsAndTheTokensKeepGrowing() {
    Contender before = new Contender(admitted(SHORT));
    String bucket = Keys.of(false).bucketOf(Row.nameOf(Contender.QUEUE));
    store.put(bucket, "tenure 1 0\n");
    store.server++;

    assertWaits(before.client, SHORT);

    assertThat(answer(before.session.ended()).outcome()).isEqualTo(Outcome.STORE_REGRESSED);
    assertThat(new Contender(before.client).entry.revision())
        .isGreaterThan(before.entry.revision());
  }

  @Test
  void shortLivedClientsAddUpTheirWaits() {
    for (int i = 0; i < 4; i++) {
      ManualStore.Client brief = store.client(ManualStore.quarantined(SHORT));
      assertThat(canUse(brief)).isFalse();
      store.advance(SHORT.dividedBy(4));
      assertThat(canUse(brief)).isEqualTo(i == 3);
    }
  }

  @Test
  void aClientWithAnOlderSettingWaitsForTheLongerLeasesOfNewerClients() {
    ManualStore.Client older = admitted(SHORT);
    store.client(ManualStore.quarantined(LONG)).session();

    store.server++;
    assertWaits(older, LONG);

    // The newer client has not come back, so its setting no longer counts.
    store.server++;
    assertWaits(older, SHORT);
  }

  @Test
  void aClientWithoutAQuarantineDoesNotCutTheQuarantineOfOthersShort() {
    admitted(SHORT).session();
    store.server++;

    assertWaits(store.client(), SHORT);
  }

  @Test
  void aDeletedBucketIsCreatedAgainAfterTheQuarantine() {
    ManualStore.Client client = admitted(SHORT);
    store.put(Keys.of(false).bucketOf(Row.CELL + "cell"), null);

    assertWaits(client, SHORT);
  }

  @Test
  void aStoreThatKeepsItsDataInARestartHasNoQuarantineAtItsFirstUse() {
    ManualStore.Client client =
        store.client(new Settings("the store", false, 1 << 20, SHORT, SHORT, false));
    StoreSession session = client.session();

    store.put(Keys.LAYOUT, null);
    Keys.of(false).buckets().forEach(key -> store.put(key, null));

    assertWaits(client, SHORT);
    assertThat(answer(session.ended())).hasMessageContaining("its records have been deleted");
  }

  @Test
  void aReleaseThatTheStoreLosesEndsTheSessionAtTheNextHeartbeat() {
    Contender holder = new Contender(store.client());
    String bucket = Keys.of(false).bucketOf(Row.nameOf(Contender.QUEUE));
    String held = store.text(bucket);
    answer(holder.session.remove(holder.entry));
    // Other clients have raised the bucket's number since the restore.
    store.put(
        bucket,
        held.replaceFirst("tenure 1 [0-9]+", "tenure 1 " + (holder.entry.revision() + 1_000)));

    answer(holder.session.heartbeat());

    assertThat(holder.session.ended().toCompletableFuture().getNow(null))
        .hasMessageContaining("has gone back");
  }

  @Test
  void aHeartbeatThatTheStoreLosesEndsTheSession() {
    StoreSession session = store.client().session();
    String earlier = store.text(Keys.session(session.id()));
    answer(session.heartbeat());
    store.put(Keys.session(session.id()), earlier);

    assertThat(failure(session.heartbeat())).hasMessageContaining("it has 0 of the 1 heartbeats");
  }
}

package io.tenure.testkit;

import static io.tenure.testkit.Eventually.answer;
import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.Lease;
import io.tenure.fencing.FencingClaim;
import io.tenure.testkit.SentRequest.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/** The common part of {@link FencingScenarioContract}'s scenarios: their clients and requests. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
abstract class FencingScenario {
  /** The election, the lock and the resource that it guards. */
  static final String NAME = "account";

  /** Longer than any store keeps a session that is not renewed, on a busy machine. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  final FencingScenarioContract contract;
  final BackendFixture fixture;
  final String namespace = "fencing-" + UUID.randomUUID().toString().substring(0, 8);
  final Clients clients;

  FencingScenario(FencingScenarioContract contract) {
    this.contract = contract;
    fixture = contract.fixture();
    clients = Clients.longLived(fixture, namespace, fixture.newBackend().traits());
  }

  @AfterEach
  void closeClients() {
    clients.close();
  }

  /** Leads as soon as the entries ahead have been removed or expired. */
  final Lease lead(TestClient member) {
    CompletableFuture<Lease> leading = member.latch(NAME).start().awaitAsync();
    eventually(TIMEOUT, () -> assertThat(leading).isDone());
    return answer(leading);
  }

  static FencingClaim claim(TestClient owner, Lease lease) {
    return FencingClaim.of(lease, owner.client().candidate());
  }

  static SentRequest send(TcpProxy proxy, FencingClaim claim, String order) throws IOException {
    return SentRequest.send(proxy.port(), Register.GUARDED_PATH, claim, order);
  }

  static Answer ask(Register register, FencingClaim claim, String order) throws IOException {
    return SentRequest.send(register.port(), Register.GUARDED_PATH, claim, order).answer();
  }
}

package io.tenure.internal.recipe.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.Health;
import io.tenure.LeaderLatch;
import io.tenure.LeaderService;
import io.tenure.NoLeaderException;
import io.tenure.internal.queue.InternalClient;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Which failed forwards are repeated, and what the health says about a leader that is out of
/// reach.
class RepeatedForwardTest extends ServiceFixture {
  private static final int ALWAYS = Integer.MAX_VALUE;

  private final Replica one = start("one");
  private final Replica two = start("two");
  private int attempts;

  private String forward(int failures, Exception failure) throws Exception {
    attempts = 0;
    return two.service()
        .route(
            MINUTE,
            (_, _) -> "here",
            address -> {
              if (++attempts <= failures) {
                throw failure;
              }
              return address;
            });
  }

  private void assertThrownAtOnce(Exception failure) {
    assertThatThrownBy(() -> forward(1, failure)).isSameAs(failure);
    assertThat(attempts).isOne();
  }

  private static ConnectException refusalOfModule(String module) {
    ConnectException refusal = new ConnectException();
    refusal.setStackTrace(
        new StackTraceElement[] {new StackTraceElement(null, module, null, "C", "m", null, 1)});
    return refusal;
  }

  static Stream<Exception> failuresToConnect() {
    return Stream.of(
        refusalOfModule("java.base"),
        new IOException(new NoRouteToHostException()),
        new UnknownHostException());
  }

  @ParameterizedTest
  @MethodSource("failuresToConnect")
  void aFailureToConnectIsRepeatedOnlyIfTheLeaderWasGoneBefore(Exception e) throws Exception {
    assertThrownAtOnce(e);

    assertThat(forward(3, e)).isEqualTo("one");
    assertThrownAtOnce(e);
  }

  @ParameterizedTest
  @MethodSource("failuresToConnect")
  void aForwardMaySayThatItHasSentNothing(Exception e) throws Exception {
    assertThat(forward(3, new NoLeaderException("nothing was sent", e))).isEqualTo("one");
  }

  @Test
  void theFirstRefusalOfTheJdksClientIsRepeated() throws Exception {
    assertThat(forward(1, new IOException(refusalOfModule("java.net.http")))).isEqualTo("one");
  }

  @Test
  void aForwardThatMayHaveArrivedIsNeverRepeatedAndShowsThatTheLeaderIsBack() {
    assertThrownAtOnce(new ConnectException());

    assertThrownAtOnce(new SocketTimeoutException());
    assertThrownAtOnce(new ConnectException());
    assertThrownAtOnce(new NoLeaderException("of another service", null));
  }

  @Test
  void aForwardThatBeganBeforeTheFirstRefusalIsNotRepeated() {
    ConnectException afterResending = new ConnectException();
    CompletableFuture<String> cutOff =
        inThread(() ->
            two.service()
                .route(
                    MINUTE,
                    (_, _) -> "here",
                    _ -> {
                      turns.sleep(SECOND);
                      throw afterResending;
                    }));
    assertThrownAtOnce(new ConnectException());
    turns.pass(SECOND);

    assertThat(cutOff.exceptionNow()).isSameAs(afterResending);
  }

  @Test
  void aRefusalOfOneTermSaysNothingAboutTheNext() throws Exception {
    assertThrownAtOnce(new ConnectException());
    one.latch().resign();
    turns.settle();
    two.latch().resign();
    turns.settle();

    assertThrownAtOnce(new ConnectException());
  }

  @Test
  void aChangeDuringAForwardEndsItsBackoff() {
    LeaderLatch plain = client("plain").leaderLatch("other").start();
    plain.updateMetadata(Map.of("address", "old"));
    LeaderService<String> service =
        LeaderService.start(two.client().leaderLatch("other"), "two", MINUTE, _ -> "");
    LeaderService.Forward<String, ConnectException> moves =
        address -> {
          if (address.equals("old")) {
            plain.updateMetadata(Map.of("address", "new"));
            throw refusalOfModule("java.net.http");
          }
          return address;
        };

    assertThat(inThread(() -> service.route(MINUTE, (_, _) -> "", moves)))
        .isCompletedWithValue("new");
  }

  @Test
  void aLeaderThatCannotBeReachedIsNoLeader() {
    ConnectException refusal = refusalOfModule("java.net.http");

    assertThatThrownBy(() -> forward(ALWAYS, refusal))
        .isInstanceOf(NoLeaderException.class)
        .hasMessageEndingWith("leads at one, but cannot be reached")
        .hasCause(refusal);
    assertThat(attempts).isBetween(2, 50);
  }

  private void missFor(Duration duration) {
    ConnectException refusal = refusalOfModule("java.net.http");
    assertThatThrownBy(() -> forward(ALWAYS, refusal)).isInstanceOf(NoLeaderException.class);
    turns.pass(duration.minus(MINUTE.multipliedBy(2)));
    assertThatThrownBy(() -> forward(ALWAYS, refusal)).isInstanceOf(NoLeaderException.class);
  }

  private void becomeImpaired() {
    missFor(TTL.multipliedBy(2).plus(SECOND));
    assertThat(problems(two.client())).singleElement().asString().contains("leads at one");
    assertThat(((InternalClient) two.client()).isImpaired()).isTrue();
    assertThat(two.client().health().status()).isEqualTo(Health.Status.UP);
  }

  @Test
  void aLeaderThatMayBeDeadIsNoProblem() {
    missFor(TTL.multipliedBy(2));

    assertThat(problems(two.client())).isEmpty();
  }

  @Test
  void theImpairmentEndsWithAForwardThatConnects() throws Exception {
    becomeImpaired();
    two.ask(SECOND);

    assertThat(problems(two.client())).isEmpty();
  }

  @Test
  void theImpairmentEndsWithAnotherLeader() throws Exception {
    becomeImpaired();
    one.latch().resign();

    assertThat(problems(two.client())).isEmpty();
  }

  @Test
  void theImpairmentEndsWithTheServiceAlthoughACallStillTries() {
    start("three");
    becomeImpaired();
    LeaderService.Forward<String, ConnectException> refused =
        _ -> {
          throw refusalOfModule("java.net.http");
        };
    CompletableFuture<String> call =
        inThread(() -> two.service().route(DAY, (_, _) -> "", refused));
    two.service().close();
    assertThat(problems(two.client())).isEmpty();

    one.latch().resignAsync();
    turns.pass(TTL.multipliedBy(3));
    assertThat(call).isNotDone();
    assertThat(problems(two.client())).isEmpty();
  }

  @Test
  void aSharedAddressImpairsOnlyAReplicaWithCalls() {
    Replica twin = start("one");
    turns.pass(DAY);
    assertThat(problems(twin.client())).isEmpty();

    inThread(() -> twin.ask(DAY));
    turns.pass(TTL.multipliedBy(3));
    assertThat(problems(twin.client())).singleElement().asString().contains("own address");
  }
}

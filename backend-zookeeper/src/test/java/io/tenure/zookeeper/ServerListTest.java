package io.tenure.zookeeper;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerListTest {
  /// ZooKeeper's client gives an attempt the session's timeout, divided by the list's size.
  @Test
  void theOnlyServerIsAlsoTriedSeveralTimesBeforeASessionIsOver() {
    assertThat(list("only:2181", 1).size()).isEqualTo(3);
    assertThat(list("only:2181", 5).size()).isEqualTo(5);
  }

  /// ZooKeeper's client logs a warning with a stack trace for each failed attempt.
  @Test
  void roundsFollowQuicklyOnlyIfThereIsASessionToSave() {
    ServerList servers = list("127.0.0.1:1,127.0.0.1:2", 1);
    assertThat(pausesOfARound(servers)).containsExactly(0L, 0L, 1_000L);
    servers.onConnected();
    assertThat(pausesOfARound(servers)).containsExactly(0L, 0L, 200L);
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = {"", "/apps", "127.0.0.1:3", "127.0.0.1:3/other", "127.0.0.1:port/apps"})
  void theLastServersStayIfThePresentOnesAreOfNoUse(String useless) {
    AtomicReference<String> present = new AtomicReference<>("127.0.0.1:2/apps");
    ServerList servers = following(() -> completedFuture(present.get()));
    assertThat(servers.next(0).getPort()).isEqualTo(2);

    present.set(useless);

    assertThat(servers.next(0).getPort()).isEqualTo(2);
  }

  @Test
  void aProviderThatFailsIsAskedAgain() {
    AtomicReference<CompletableFuture<String>> answer =
        new AtomicReference<>(CompletableFuture.failedFuture(new IllegalStateException()));
    ServerList servers = following(answer::get);
    assertThat(servers.next(0).getPort()).isEqualTo(1);

    answer.set(completedFuture("127.0.0.1:2/apps"));

    assertThat(servers.next(0).getPort()).isEqualTo(2);
  }

  @Test
  void aProviderThatHangsIsAskedOnceAndStopsNoAttempt() {
    AtomicInteger questions = new AtomicInteger();
    CompletableFuture<String> answer = new CompletableFuture<>();
    ServerList servers =
        following(() -> questions.incrementAndGet() == 1 ? answer : new CompletableFuture<>());
    assertThat(servers.next(0).getPort()).isEqualTo(1);
    assertThat(servers.next(0).getPort()).isEqualTo(1);
    assertThat(questions).hasValue(1);

    answer.complete("127.0.0.1:2/apps");

    assertThat(servers.next(0).getPort()).isEqualTo(2);
  }

  private static ServerList following(Supplier<CompletableFuture<String>> present) {
    return new ServerList(
        "127.0.0.1:1/apps", present, 1, System::nanoTime, new Attempts(), _ -> {});
  }

  private static ServerList list(String connectString, int attemptsPerTimeout) {
    return new ServerList(
        connectString,
        () -> completedFuture(connectString),
        attemptsPerTimeout,
        System::nanoTime,
        new Attempts(),
        _ -> {});
  }

  private static List<Long> pausesOfARound(ServerList servers) {
    long beforeFirst = servers.pauseMillis(1_000);
    servers.next(0);
    long beforeSecond = servers.pauseMillis(1_000);
    servers.next(0);
    return List.of(beforeFirst, beforeSecond, servers.pauseMillis(1_000));
  }
}

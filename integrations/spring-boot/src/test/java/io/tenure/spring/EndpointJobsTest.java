package io.tenure.spring;

import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.SingletonTask;
import io.tenure.inmemory.InMemoryBackend;
import io.tenure.testkit.FaultyBackend;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class EndpointJobsTest {
  private final InMemoryBackend store = InMemoryBackend.create();

  @AutoClose
  private final CoordinationClient leader =
      CoordinationClient.builder(store)
          .leaseTtl(Duration.ofMinutes(5))
          .renewEvery(Duration.ofMillis(20))
          .build();

  @AutoClose private final CoordinationClient other = CoordinationClient.create(store);

  @Test
  void anyReplicaControlsAJobButOnlyIfThatIsSwitchedOn() throws InterruptedException {
    SingletonTask task =
        SingletonTask.schedule(
            leader.leaderLatch("reports"), after -> Instant.MAX, (lease, due) -> {});
    eventually(() -> assertThat(task.jobStatus()).isPresent());
    TenureEndpoint closed = new TenureEndpoint(List.of(other), List::of);
    TenureEndpoint open = new TenureEndpoint(List.of(other), List::of, true);

    assertThat(closed.control("pause", "reports").getStatus()).isEqualTo(403);
    assertThat(task.jobStatus().orElseThrow().pausedSince()).isEmpty();
    assertThat(open.control("pause", "nothing").getStatus()).isEqualTo(404);
    assertThat(open.control("reset", "reports").getStatus()).isEqualTo(400);
    assertThat(open.control("pause", "reports").getStatus()).isEqualTo(200);
    String due = open.control("run", "reports").getBody().get("due");

    eventually(
        () ->
            assertThat(closed.state().jobs())
                .singleElement()
                .satisfies(
                    job -> {
                      assertThat(job.pausedSince()).isNotNull();
                      assertThat(job.lastRun())
                          .isNotNull()
                          .extracting(EndpointJob.Run::due, EndpointJob.Run::outcome)
                          .containsExactly(due, "succeeded");
                    }));
  }

  @Test
  void jobsThatTheStoreDoesNotListAreUnknownAndNotAbsent() {
    FaultyBackend slow = FaultyBackend.around(store);
    try (CoordinationClient client = CoordinationClient.create(slow)) {
      TenureEndpoint endpoint = new TenureEndpoint(List.of(client), List::of);
      eventually(() -> assertThat(endpoint.state().jobs()).isEmpty());
      slow.cutOff();

      TenureEndpoint.State state = endpoint.state();

      assertThat(state.jobs()).isNull();
      assertThat(state.problems())
          .anyMatch(problem -> problem.startsWith("the list of jobs is unknown"));
      slow.heal();
    }
  }
}

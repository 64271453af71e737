package io.tenure.internal.recipe.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.CoordinationEvent;
import io.tenure.CoordinationException;
import io.tenure.JobDetails;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How a new leader reads the keys, while the test decides when the store answers. */
class KeyTakeoverTest extends KeysFixture {
  private final List<Runnable> unanswered = new ArrayList<>();

  private void takeOverUpToTheFirstKey() {
    function =
        () -> {
          function = () -> table;
          turns.sleep(RENEWAL.plusSeconds(1));
          store.answersOfReads = unanswered::add;
          return table;
        };
    keyed("two");
    while (unanswered.size() == 1) {
      answer();
    }
    assertThat(unanswered).hasSize(2);
  }

  /** Goes on until the store has read all cells of the first key, and still owes one answer. */
  private void takeOverUpToTheLastCell() {
    takeOverUpToTheFirstKey();
    answer();
    answer();
    assertThat(unanswered).hasSize(1);
  }

  private void answer() {
    List<Runnable> answers = List.copyOf(unanswered);
    unanswered.clear();
    answers.forEach(Runnable::run);
    turns.settle();
  }

  private void answerFromNowOn() {
    store.answersOfReads = Runnable::run;
    answer();
  }

  @Test
  void aKeyCostsThreeRoundTripsOfAtMostTwoReads() {
    IntStream.range(0, 100).forEach(i -> table.put("a" + i, minutes(30)));
    keyed("one").close();
    takeOverUpToTheFirstKey();

    List<Integer> roundTrips = new ArrayList<>();
    while (!unanswered.isEmpty()) {
      roundTrips.add(unanswered.size());
      answer();
    }

    assertThat(roundTrips).hasSizeBetween(300, 305).allMatch(reads -> reads <= 2);
    answerFromNowOn();
  }

  @Test
  void aPauseThatOvertakesTheReadsIsObeyedEvenWithoutAWake() throws Exception {
    table.put("a", minutes(5));
    keyed("one").close();
    passUntil(at(10));
    takeOverUpToTheLastCell();

    store.answersOfReads = Runnable::run;
    store.losesWakes = true;
    try {
      jobs.forKey("a").pause(JOB);
    } catch (CoordinationException e) {
      // The pause is stored, and only the wake has failed.
    }
    answer();

    passUntil(at(20));
    assertThat(key("a").state()).isEqualTo(JobDetails.State.PAUSED);
    assertThat(runs).isEmpty();
  }

  @Test
  void aSlowAnswerDoesNotProlongAPause() throws Exception {
    table.put("a", minutes(5));
    CoordinationClient one = keyed("one");
    jobs.forKey("a").pause(JOB);
    one.close();
    passUntil(at(5).minusSeconds(22));
    takeOverUpToTheLastCell();

    store.answersOfReads = Runnable::run;
    jobs.forKey("a").resume(JOB);
    passUntil(at(5).plusSeconds(1));
    answer();

    passUntil(at(6));
    assertThat(runs).containsExactly("a@5");
  }

  @Test
  void theKeysAreReadAfterAnOutageDuringTheTakeover() {
    hourly("a", "b", "c");
    keyed("one").close();
    takeOverUpToTheFirstKey();

    store.isDown = true;
    answerFromNowOn();
    turns.pass(Duration.ofSeconds(30));
    store.isDown = false;

    passUntil(at(5));
    assertThat(runs).containsExactlyInAnyOrder("a@0", "b@0", "c@0");
    assertThat(events(CoordinationEvent.TaskFailed.class)).isEmpty();
  }
}

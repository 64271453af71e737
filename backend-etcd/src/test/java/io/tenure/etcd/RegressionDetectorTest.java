package io.tenure.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.etcd.jetcd.api.ResponseHeader;
import io.tenure.etcd.RegressionDetector.Mark;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import io.tenure.testkit.Eventually;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RegressionDetectorTest {
  private final RegressionDetector regressionDetector = new RegressionDetector();
  private final Mark session = regressionDetector.mark();

  private static ResponseHeader header(long cluster, long revision) {
    return ResponseHeader.newBuilder().setClusterId(cluster).setRevision(revision).build();
  }

  private void answered(long cluster, long revision) {
    regressionDetector.wrote(regressionDetector.mark(), header(cluster, revision));
  }

  private void requireOver(Mark since) {
    assertThat(regressionDetector.regressionSince(since).orElseThrow())
        .hasMessageContaining("restored")
        .hasMessageContaining("raise the generation")
        .matches(e -> e.outcome() == Outcome.STORE_REGRESSED);
  }

  @Test
  void aBlockedLoggerDelaysNoRequest() throws Exception {
    CompletableFuture<Void> unblocked = new CompletableFuture<>();
    PrintStream before = System.err;
    System.setErr(
        new PrintStream(
            new OutputStream() {
              @Override
              public void write(int octet) {
                unblocked.join();
              }
            }));
    try {
      answered(7, 10);
      answered(7, 9);
      Eventually.answer(CompletableFuture.runAsync(regressionDetector::logIfUnreported));
    } finally {
      System.setErr(before);
      unblocked.complete(null);
    }
  }

  @Test
  void aStoreThatGrowsLivesOn() {
    answered(7, 10);
    answered(7, 10);
    answered(7, 12);
    assertThat(regressionDetector.regressionSince(session)).isEmpty();
  }

  @Test
  void aRevisionThatGoesBackEndsWhatWasBefore() {
    answered(7, 10);
    answered(7, 9);
    requireOver(session);
    Mark next = regressionDetector.mark();
    answered(7, 9);
    answered(7, 11);
    assertThat(regressionDetector.regressionSince(next)).isEmpty();
  }

  @Test
  void aSingleReadOfAnEarlierStateFailsAndEndsNothing() {
    answered(7, 10);
    Mark alsoStale = regressionDetector.mark();
    requireOutdated(regressionDetector.mark(), 9);
    requireOutdated(alsoStale, 9);
    regressionDetector.read(regressionDetector.mark(), header(7, 10));
    requireOutdated(regressionDetector.mark(), 8);
    answered(7, 11);
    assertThat(regressionDetector.regressionSince(session)).isEmpty();
  }

  @Test
  void aSecondReadOfAnEarlierStateIsBelieved() {
    answered(7, 10);
    requireOutdated(regressionDetector.mark(), 9);
    regressionDetector.read(regressionDetector.mark(), header(7, 9));
    requireOver(session);
  }

  private void requireOutdated(Mark sentAt, long revision) {
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() -> regressionDetector.read(sentAt, header(7, revision)))
        .matches(RegressionDetector::isOutdated)
        .matches(e -> e.outcome() == Outcome.NOT_DONE);
  }

  @Test
  void anotherClusterEndsWhatWasBeforeEvenIfItIsAhead() {
    answered(7, 10);
    answered(8, 100);
    requireOver(session);
  }

  @Test
  void anAnswerToARequestThatWasSentBeforeTheNewestOneMayBeOlder() {
    answered(7, 10);
    Mark sent = regressionDetector.mark();
    answered(7, 12);
    regressionDetector.wrote(sent, header(7, 11));
    assertThat(regressionDetector.regressionSince(session)).isEmpty();
    answered(7, 11);
    requireOver(session);
  }

  @Test
  void answersToRequestsFromBeforeAChangeDoNotCountAgain() {
    answered(7, 10);
    Mark early = regressionDetector.mark();
    answered(7, 5);
    Mark next = regressionDetector.mark();
    regressionDetector.wrote(early, header(7, 5));
    regressionDetector.wrote(early, header(7, 11));
    assertThat(regressionDetector.regressionSince(next)).isEmpty();
    answered(7, 6);
    assertThat(regressionDetector.regressionSince(next)).isEmpty();
  }
}

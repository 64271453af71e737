package io.tenure.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.internal.session.ScriptedStore;
import io.tenure.spi.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The grant rule, by example and for every queue of up to six entries.
class GrantRuleTest {
  private static final List<String> KINDS = List.of("w", "s2", "s3", "r");
  private static final int LONGEST = 6;
  private static final List<List<String>> QUEUES = queues();

  private static List<List<String>> queues() {
    List<List<String>> queues = new ArrayList<>(List.of(List.of()));
    for (int i = 0; i < queues.size(); i++) {
      if (queues.get(i).size() < LONGEST) {
        for (String kind : KINDS) {
          queues.add(with(queues.get(i), kind));
        }
      }
    }
    return queues;
  }

  private static List<String> with(List<String> queue, String kind) {
    List<String> longer = new ArrayList<>(queue);
    longer.add(kind);
    return longer;
  }

  private static List<String> without(List<String> queue, int index) {
    List<String> shorter = new ArrayList<>(queue);
    shorter.remove(index);
    return shorter;
  }

  private static boolean holds(List<String> queue, int index) {
    return GrantRule.grants(queue.get(index), queue.subList(0, index), kind -> kind);
  }

  private static int holders(List<String> queue) {
    return (int) IntStream.range(0, queue.size()).filter(i -> holds(queue, i)).count();
  }

  private static int tolerated(String kind) {
    return switch (kind) {
      case "w" -> 1;
      case "s2" -> 2;
      case "s3" -> 3;
      default -> Integer.MAX_VALUE;
    };
  }

  @Test
  void aLockForOneHolderIsExclusive() {
    assertThat(GrantRule.sharedBy(1)).isEqualTo(GrantRule.EXCLUSIVE);
    assertThat(GrantRule.sharedBy(3)).isEqualTo("s3");
  }

  @ParameterizedTest
  @CsvSource({
    "w, 1",
    "w w, 1",
    "r r r, 3",
    "r r w r, 2",
    "w r r, 1",
    "s2 s2 s2, 2",
    "s3 s3 s3 s3, 3",
    "s3 s2 s3, 2",
    "s3 s3 s2 s3, 2",
    "r r s2 r, 2",
    "r s2 r, 2"
  })
  void theFirstEntriesHold(String queue, int holders) {
    assertThat(holders(List.of(queue.split(" ")))).isEqualTo(holders);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "x", "s", "s0", "s-1", "s1x", "s99999999", "R", "ww"})
  void anEntryOfAnUnknownKindToleratesNoOther(String kind) {
    assertThat(holders(List.of(kind, "r"))).isEqualTo(1);
    assertThat(holders(List.of("r", kind))).isEqualTo(1);
  }

  @Test
  void theHoldersAreAlwaysTheFrontOfTheQueue() {
    for (List<String> queue : QUEUES) {
      int holders = holders(queue);
      for (int i = 0; i < queue.size(); i++) {
        assertThat(holds(queue, i)).as("%s at %d", queue, i).isEqualTo(i < holders);
      }
      List<Entry> entries = queue.stream().map(kind -> entry(1, kind)).toList();
      assertThat(GrantRule.holders(entries)).as("%s", queue).isEqualTo(holders);
    }
  }

  @Test
  void thereAreNeverMoreHoldersThanAnyOfThemToleratesAndAlwaysOne() {
    for (List<String> queue : QUEUES) {
      int holders = holders(queue);
      assertThat(queue.subList(0, holders))
          .as("%s", queue)
          .allMatch(kind -> holders <= tolerated(kind));
      assertThat(holders > 0 || queue.isEmpty()).as("%s", queue).isTrue();
    }
  }

  @Test
  void theNextEntryWaitsOnlyIfItOrAHolderToleratesNoMore() {
    for (List<String> queue : QUEUES) {
      int holders = holders(queue);
      if (holders < queue.size()) {
        assertThat(queue.subList(0, holders + 1))
            .as("%s", queue)
            .anyMatch(kind -> tolerated(kind) <= holders);
      }
    }
  }

  @Test
  void noArrivalAndNoDepartureRevokesAGrant() {
    for (List<String> queue : QUEUES) {
      int holders = holders(queue);
      for (String kind : KINDS) {
        assertThat(holders(with(queue, kind)))
            .as("%s, %s", queue, kind)
            .isGreaterThanOrEqualTo(holders);
      }
      for (int gone = 0; gone < queue.size(); gone++) {
        int left = gone < holders ? holders - 1 : holders;
        assertThat(holders(without(queue, gone)))
            .as("%s without %d", queue, gone)
            .isGreaterThanOrEqualTo(left);
      }
    }
  }

  @Test
  void aWaitingWriterBlocksLaterReaders() {
    for (List<String> queue : QUEUES) {
      for (int writer = holders(queue); writer < queue.size(); writer++) {
        if (queue.get(writer).equals("w")) {
          List<String> withReader = with(queue, "r");
          assertThat(holds(withReader, queue.size())).as("%s", withReader).isFalse();
        }
      }
    }
  }

  /// Departures in every combination: a waiter that watches only its blockers misses no grant.
  @Test
  void noGrantBecomesPossibleBeforeABlockerDeparts() {
    for (List<String> queue : QUEUES) {
      int last = queue.size() - 1;
      if (last < 0 || holds(queue, last)) {
        continue;
      }
      List<Entry> ahead = IntStream.range(0, last).mapToObj(i -> entry(i, queue.get(i))).toList();
      List<Entry> blockers = GrantRule.blockers(queue.get(last), ahead);
      assertThat(blockers).as("%s", queue).isNotEmpty().doesNotHaveDuplicates();
      assertThat(ahead).containsAll(blockers);
      for (int staying = 0; staying < 1 << last; staying++) {
        List<String> left = new ArrayList<>();
        boolean allBlockers = true;
        for (int i = 0; i < last; i++) {
          if ((staying & 1 << i) != 0) {
            left.add(queue.get(i));
          } else {
            allBlockers &= !blockers.contains(ahead.get(i));
          }
        }
        if (allBlockers && GrantRule.grants(queue.get(last), left, kind -> kind)) {
          throw new AssertionError(queue + " watches " + blockers + ", but holds behind " + left);
        }
      }
    }
  }

  private static Entry entry(long number, String kind) {
    return new Entry(
        ScriptedStore.QUEUE,
        ScriptedStore.foreignId(number),
        kind,
        number,
        number,
        "",
        Optional.empty());
  }

  @Test
  void theNumberAndTheKindsOfTheEntriesAheadDecideAlike() {
    for (List<String> ahead : QUEUES) {
      for (String kind : KINDS) {
        assertThat(GrantRule.grants(kind, ahead.size(), ahead.stream().distinct()))
            .as("%s behind %s", kind, ahead)
            .isEqualTo(holds(with(ahead, kind), ahead.size()));
      }
    }
  }
}

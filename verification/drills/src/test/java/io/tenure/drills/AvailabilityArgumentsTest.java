package io.tenure.drills;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AvailabilityArgumentsTest {
  @Test
  void withoutArgumentsEveryStoreIsMeasuredTwelveTimes() {
    AvailabilityArguments arguments = AvailabilityArguments.parse();
    assertThat(arguments.stores).containsExactlyElementsOf(Stores.measured());
    assertThat(arguments.runs).isEqualTo(12);
    assertThat(arguments.ttls).isEmpty();
    assertThat(arguments.help).isFalse();
  }

  @Test
  void everyOptionIsRead() {
    AvailabilityArguments arguments =
        AvailabilityArguments.parse("--stores", "zookeeper,etcd", "--runs", "3", "--ttl", "4s,15s");
    assertThat(arguments.stores).containsExactly(Stores.ZOOKEEPER, Stores.ETCD);
    assertThat(arguments.runs).isEqualTo(3);
    assertThat(arguments.ttls).containsExactly(Duration.ofSeconds(4), Duration.ofSeconds(15));
    assertThat(AvailabilityArguments.parse("--help").help).isTrue();
    assertThat(AvailabilityArguments.parse().usage())
        .contains("--stores", "--runs", "--ttl", "Exit code");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --stores memory | can be started here is one of etcd, consul, zookeeper
          --runs 0        | the number of runs must be from 1 to 9999
          --runs many     | is not an int
          --ttl 4         | a duration must be a number and a unit
          --ttl           | Missing required parameter for option '--ttl'
          --store etcd    | there is no option '--store'
          """)
  void invalidArgumentsAreRefusedWithAMessage(String line, String sentence) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> AvailabilityArguments.parse(line.split(" ")))
        .withMessageContaining(sentence);
  }

  @Test
  void allSeriesAreMeasuredUnlessSomeAreNamed() {
    assertThat(AvailabilityArguments.parse().series).containsExactly(Series.values());
    assertThat(AvailabilityArguments.parse("--series", "kill,crash-directory").series)
        .containsExactly(Series.KILL, Series.CRASH_DIRECTORY);
  }
}

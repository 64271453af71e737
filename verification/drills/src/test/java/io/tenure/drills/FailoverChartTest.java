package io.tenure.drills;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringReader;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

final class FailoverChartTest {
  private static Outages outages(Series series, long... millis) {
    List<Duration> lengths = LongStream.of(millis).mapToObj(Duration::ofMillis).toList();
    return new Outages("etcd", Duration.ofSeconds(15), series.title(), lengths);
  }

  @Test
  void theBarsAreLabelledWithTheirMediansAndDrawnToScale() throws Exception {
    String svg =
        FailoverChart.draw(
            List.of(
                outages(Series.CRASH_DIRECTORY, 100, 300, 900),
                outages(Series.KILL, 14_000, 15_000, 16_000),
                outages(Series.FREEZE, 77_000)));

    String text =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(svg)))
            .getDocumentElement()
            .getTextContent();
    assertThat(text).containsSubsequence("etcd", "TTL 15 s", "15.0 s", "0.30 s");
    assertThat(text).doesNotContain("77");
    assertThat(svg).contains("width='550.0'", "width='11.0'");
  }
}

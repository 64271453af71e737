package io.tenure.internal.cas;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Optional;

/**
 * The content of the layout.
 *
 * @param buckets the numbers of buckets for queues and for cells
 * @param server the identity of the server on which this record was written
 * @param quarantine the longest quarantine that a client with a session has asked for
 * @param pause present while the store is being set up or is in quarantine
 */
record LayoutRecord(String buckets, String server, Duration quarantine, Optional<Pause> pause) {
  /**
   * A period in which no client may use the store, because the store is being set up or may have
   * lost writes.
   *
   * @param id tells this pause apart from earlier pauses
   * @param length how long the pause lasts, which is zero for a first use without a quarantine
   * @param elapsed how much of the pause clients have already waited
   */
  record Pause(String id, Duration length, Duration elapsed) {}

  static LayoutRecord decode(byte[] value) {
    Fields fields = new Fields(Keys.LAYOUT, value);
    Optional<Pause> pause =
        fields.has("pause")
            ? Optional.of(
                new Pause(
                    fields.text("pause"),
                    fields.millis("pauseMillis"),
                    fields.millis("elapsedMillis")))
            : Optional.empty();
    return new LayoutRecord(
        fields.text("buckets"), fields.text("server"), fields.millis("quarantineMillis"), pause);
  }

  byte[] encode() {
    StringBuilder text = new StringBuilder(Fields.HEADER);
    text.append("buckets=").append(buckets).append("\nserver=").append(server);
    text.append("\nquarantineMillis=").append(quarantine.toMillis()).append('\n');
    pause.ifPresent(
        it -> {
          text.append("pause=").append(it.id());
          text.append("\npauseMillis=").append(it.length().toMillis());
          text.append("\nelapsedMillis=").append(it.elapsed().toMillis()).append('\n');
        });
    return text.toString().getBytes(UTF_8);
  }

  LayoutRecord with(Duration newQuarantine, Optional<Pause> newPause) {
    return new LayoutRecord(buckets, server, newQuarantine, newPause);
  }
}

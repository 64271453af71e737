package io.tenure.kubernetes.backend;

import io.tenure.spi.Entry;
import io.tenure.spi.EntryName;
import io.tenure.spi.QueueName;
import java.util.Optional;

/**
 * An entry of a queue.
 *
 * @param name kind and id; a foreign one has another form
 * @param number its position and revision
 * @param session the owner
 * @param payload see {@link Encoding}
 */
record StoredEntry(String name, long number, String session, String payload) {
  private static final int WORDS = 4;

  static StoredEntry parse(String text) {
    String[] words = text.split(" ", WORDS);
    return new StoredEntry(words[0], Long.parseLong(words[1]), words[2], words[3]);
  }

  String text() {
    return name + " " + number + " " + session + " " + payload;
  }

  boolean is(Entry entry) {
    return number == entry.revision() && hasId(entry.id());
  }

  boolean hasId(String id) {
    return name.endsWith("." + id);
  }

  StoredEntry with(byte[] newPayload) {
    return new StoredEntry(name, number, session, Encoding.encode(newPayload));
  }

  /** Empty for a foreign one. */
  Optional<Entry> entry(QueueName queue, boolean withPayload) {
    return EntryName.parse(name)
        .map(
            is ->
                new Entry(
                    queue,
                    is.id(),
                    is.kind(),
                    number,
                    number,
                    session,
                    withPayload ? Optional.of(Encoding.decode(payload)) : Optional.empty()));
  }
}

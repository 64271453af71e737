package io.tenure.kubernetes.backend;

import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The annotations of the store's Lease: one for each session, queue and cell.
 *
 * <p>What belongs to a session counts only as long as the session's own annotation exists. So one
 * step ends a session with all that it has, and the next change of a queue removes what is left.
 *
 * @param texts by annotation, without those of others
 */
record Annotations(Map<String, String> texts) {
  /** The owner of what does not end with a session. */
  static final String EVERYONE = "-";

  private static final int WORDS = 3;

  boolean hasSession(String id) {
    return id.equals(EVERYONE) || texts.containsKey(Keys.session(id));
  }

  /** The sessions' ids. */
  Stream<String> sessions() {
    return texts.keySet().stream()
        .filter(name -> name.startsWith(Keys.SESSION_PREFIX))
        .map(name -> name.substring(Keys.SESSION_PREFIX.length()));
  }

  /** A queue with the entries that count; one that is missing has none. */
  StoredQueue queue(String path) {
    return living(
        read(Keys.queue(path), StoredQueue::parse).orElse(new StoredQueue(path, 0, List.of())));
  }

  private StoredQueue living(StoredQueue queue) {
    return queue.only(stored -> hasSession(stored.session()));
  }

  /** A cell; one that is missing has no value. */
  StoredCell cell(String path) {
    return living(
        read(Keys.cell(path), StoredCell::parse)
            .orElse(new StoredCell(path, 0, EVERYONE, Optional.empty())));
  }

  private StoredCell living(StoredCell cell) {
    return hasSession(cell.session())
        ? cell
        : new StoredCell(cell.path(), cell.last(), EVERYONE, Optional.empty());
  }

  /** All queues, those without an entry too. */
  Stream<StoredQueue> queues() {
    return all(Keys.QUEUE_PREFIX, StoredQueue::parse).map(this::living);
  }

  /** All cells, those without a value too. */
  Stream<StoredCell> cells() {
    return all(Keys.CELL_PREFIX, StoredCell::parse).map(this::living);
  }

  /** The annotations that are kept only for their numbers. */
  List<String> empty() {
    return Stream.concat(
            queues()
                .filter(queue -> queue.entries().isEmpty())
                .map(StoredQueue::path)
                .map(Keys::queue),
            cells().filter(cell -> cell.value().isEmpty()).map(StoredCell::path).map(Keys::cell))
        .toList();
  }

  /** At least every number that was ever given out, as far as the Lease knows. */
  long greatestNumber() {
    return Stream.of(
            all(Keys.FLOOR, Long::parseLong),
            all(Keys.QUEUE_PREFIX, Annotations::secondWord),
            all(Keys.CELL_PREFIX, Annotations::secondWord))
        .flatMap(numbers -> numbers)
        .reduce(0L, Math::max);
  }

  /**
   * Returns the number of an annotation's last change. For a deleted annotation that is the floor,
   * which was raised above it.
   */
  long number(String annotation) {
    return Optional.ofNullable(texts.get(annotation))
        .flatMap(text -> parse(text, Annotations::secondWord))
        .or(() -> all(Keys.FLOOR, Long::parseLong).findFirst())
        .orElse(0L);
  }

  /** Returns the numbers of a queue's entries, including those of sessions that have ended. */
  Set<Long> entryNumbers(String annotation) {
    return Optional.ofNullable(texts.get(annotation))
        .flatMap(text -> parse(text, StoredQueue::parse))
        .stream()
        .flatMap(queue -> queue.entries().stream())
        .map(StoredEntry::number)
        .collect(Collectors.toSet());
  }

  /** Returns about as many bytes as etcd needs for these annotations. */
  long size() {
    return texts.entrySet().stream()
        .mapToLong(annotation -> annotation.getKey().length() + annotation.getValue().length())
        .sum();
  }

  /** The second word ends at a space or a semicolon. */
  private static long secondWord(String text) {
    return Long.parseLong(text.split("[ ;]", WORDS)[1]);
  }

  /** What people have edited, so that it cannot be read, is left out. */
  private <T> Stream<T> all(String prefix, Function<String, T> form) {
    return texts.entrySet().stream()
        .filter(annotation -> annotation.getKey().startsWith(prefix))
        .flatMap(annotation -> parse(annotation.getValue(), form).stream());
  }

  private static <T> Optional<T> parse(String text, Function<String, T> form) {
    try {
      return Optional.of(form.apply(text));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      return Optional.empty();
    }
  }

  private <T> Optional<T> read(String annotation, Function<String, T> form) {
    String text = texts.get(annotation);
    if (text == null) {
      return Optional.empty();
    }
    return Optional.of(
        parse(text, form)
            .orElseThrow(
                () ->
                    new StoreException(
                        Outcome.REFUSED,
                        "the annotation %s of the store's Lease was changed by hand: '%s'"
                            .formatted(annotation, text))));
  }
}

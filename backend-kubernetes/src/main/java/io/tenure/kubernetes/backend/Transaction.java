package io.tenure.kubernetes.backend;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenure.internal.kubernetes.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Changes of a {@link Snapshot}, which become one JSON Patch: it tests that everything that was
 * read or changed here is still the same, so that what others do elsewhere in the Lease does not
 * matter.
 */
final class Transaction {
  private final Snapshot before;
  private final Annotations now;
  private final Set<String> tested = new LinkedHashSet<>();
  private final Set<String> changed = new LinkedHashSet<>();
  private long number;

  /**
   * Begins without a change.
   *
   * @param least all numbers given out here are greater, as well as greater than those in the
   *     snapshot
   */
  Transaction(Snapshot before, long least) {
    this.before = before;
    this.now = new Annotations(new HashMap<>(before.annotations().texts()));
    this.number = Math.max(before.annotations().greatestNumber(), least);
  }

  /**
   * The next number. Each step takes one, also if others of this transaction change the same queue.
   */
  long nextNumber() {
    return ++number;
  }

  boolean isChanged() {
    return !changed.isEmpty();
  }

  boolean hasSession(String id) {
    tested.add(Keys.session(id));
    return now.hasSession(id);
  }

  void openSession(String id, String candidate) {
    set(Keys.session(id), Encoding.encode(candidate.getBytes(UTF_8)));
  }

  /** Ends a session, and with it everything that it has; false if there is none. */
  boolean endSession(String id) {
    String name = Keys.session(id);
    tested.add(name);
    if (now.texts().remove(name) == null) {
      return false;
    }
    changed.add(name);
    return true;
  }

  StoredQueue queue(String path) {
    tested.add(Keys.queue(path));
    return now.queue(path);
  }

  void put(StoredQueue queue, long newest) {
    set(Keys.queue(queue.path()), new StoredQueue(queue.path(), newest, queue.entries()).text());
  }

  /** Replaces or deletes an entry; false if it is gone. */
  boolean change(String path, Predicate<StoredEntry> which, Optional<byte[]> payload) {
    StoredQueue queue = queue(path);
    Optional<StoredEntry> found = queue.entries().stream().filter(which).findFirst();
    if (found.isEmpty()) {
      return false;
    }
    StoredQueue next =
        payload.isEmpty()
            ? queue.only(stored -> stored != found.get())
            : new StoredQueue(
                path,
                0,
                queue.entries().stream()
                    .map(stored -> stored == found.get() ? stored.with(payload.get()) : stored)
                    .toList());
    put(next, nextNumber());
    return true;
  }

  StoredCell cell(String path) {
    tested.add(Keys.cell(path));
    return now.cell(path);
  }

  void put(StoredCell cell) {
    set(Keys.cell(cell.path()), cell.text());
  }

  private void set(String name, String text) {
    tested.add(name);
    if (!before.annotations().texts().containsKey(name)) {
      // A former annotation of this name had a number that may be in the floor now.
      tested.add(Keys.FLOOR);
    }
    now.texts().put(name, text);
    changed.add(name);
  }

  /**
   * Deletes the annotations that were kept for their numbers, if there are more than some. From
   * then on the floor is above these numbers.
   */
  void deleteEmpty(int most) {
    List<String> empty = now.empty();
    if (empty.size() <= most) {
      return;
    }
    for (String name : empty) {
      tested.add(name);
      now.texts().remove(name);
      changed.add(name);
    }
    raiseFloor();
  }

  /** Makes all later numbers, of any client, greater than those given out here. */
  void raiseFloor() {
    set(Keys.FLOOR, Long.toString(nextNumber()));
  }

  /** The tests, and then the changes. */
  List<Map<String, Object>> patch() {
    List<Map<String, Object>> steps = new ArrayList<>();
    for (String name : tested) {
      steps.add(step("test", name, before.annotations().texts().get(name)));
    }
    for (String name : changed) {
      String text = now.texts().get(name);
      if (text != null) {
        steps.add(step("add", name, text));
      } else if (before.annotations().texts().containsKey(name)) {
        steps.add(Map.of("op", "remove", "path", path(name)));
      }
    }
    String leaders = Snapshot.leaders(now);
    if (!leaders.equals(before.holder())) {
      steps.add(Map.of("op", "add", "path", "/spec/holderIdentity", "value", leaders));
    }
    if (before.isTracked()) {
      // The list would have the name of every annotation again.
      steps.add(
          Map.of("op", "replace", "path", "/metadata/managedFields", "value", List.of(Map.of())));
    }
    return steps;
  }

  private static Map<String, Object> step(String operation, String name, @Nullable String text) {
    return Map.of(
        "op", operation, "path", path(name), "value", Objects.requireNonNullElse(text, Json.NULL));
  }

  private static String path(String name) {
    return "/metadata/annotations/" + name.replace("/", "~1");
  }
}

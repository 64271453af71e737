package io.tenure.kubernetes.backend;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenure.internal.kubernetes.Json;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The store's Lease at one version, or the fact that there is none.
 *
 * @param version the Lease's; if there is none, the newest one that it had
 * @param annotations its annotations
 * @param holder what {@code kubectl get leases} shows
 * @param isTracked whether the API server keeps a list of who changed which annotation
 */
record Snapshot(long version, Annotations annotations, String holder, boolean isTracked) {
  private static final String FORMAT = "1";
  private static final String ELECTION = "/election";
  private static final int MOST_LEADERS = 10;

  static Snapshot missing(long version) {
    return new Snapshot(version, new Annotations(Map.of()), "", false);
  }

  boolean exists() {
    return !annotations.texts().isEmpty();
  }

  /**
   * Reads a Lease.
   *
   * @throws StoreException if a later version of Tenure has changed its form, or it is another
   *     program's
   */
  static Snapshot of(Map<String, Object> lease) {
    Map<String, Object> metadata = Json.object(lease, "metadata");
    Map<String, String> texts = new HashMap<>();
    Json.object(metadata, "annotations")
        .forEach(
            (name, text) -> {
              if (name.startsWith(Keys.PREFIX)) {
                texts.put(name, text.toString());
              }
            });
    if (!FORMAT.equals(texts.get(Keys.FORMAT))) {
      throw new StoreException(
          Outcome.REFUSED,
          "the Lease %s/%s has the annotation %s=%s, but this version of Tenure needs %s. It is"
                  .formatted(
                      Json.text(metadata, "namespace"),
                      Json.text(metadata, "name"),
                      Keys.FORMAT,
                      texts.getOrDefault(Keys.FORMAT, ""),
                      FORMAT)
              + " another program's, or a newer one of Tenure: give this store another name");
    }
    List<?> tracked = Json.list(metadata, "managedFields");
    return new Snapshot(
        Reply.version(lease),
        new Annotations(Map.copyOf(texts)),
        Json.text(Json.object(lease, "spec"), "holderIdentity"),
        !tracked.isEmpty() && !Json.object(tracked.get(0)).isEmpty());
  }

  /**
   * A new store's Lease.
   *
   * @param floor above every number that an earlier Lease of this name had
   */
  static Map<String, Object> create(String name, long floor) {
    return Map.of(
        "apiVersion",
        "coordination.k8s.io/v1",
        "kind",
        "Lease",
        "metadata",
        Map.of(
            "name",
            name,
            "annotations",
            Map.of(Keys.FORMAT, FORMAT, Keys.FLOOR, Long.toString(floor))),
        "spec",
        Map.of("holderIdentity", leaders(new Annotations(Map.of()))));
  }

  /** Who leads, for people: {@code billing/reports=pod-1}. Locks would change too often. */
  static String leaders(Annotations annotations) {
    String leaders =
        annotations
            .queues()
            .filter(queue -> queue.path().contains(ELECTION + "/") && !queue.entries().isEmpty())
            .sorted((one, other) -> one.path().compareTo(other.path()))
            .limit(MOST_LEADERS)
            .map(queue -> leader(annotations, queue))
            .collect(Collectors.joining(", "));
    return leaders.isEmpty() ? "none" : leaders;
  }

  private static String leader(Annotations annotations, StoredQueue queue) {
    String session = Keys.session(queue.entries().get(0).session());
    String candidate =
        Optional.ofNullable(annotations.texts().get(session))
            .map(word -> new String(Encoding.decode(word), UTF_8))
            .orElse("?");
    return queue.path().replace(ELECTION, "") + "=" + candidate;
  }
}

package io.tenure.kubernetes.backend;

import io.tenure.internal.kubernetes.Json;
import io.tenure.internal.support.ExpiryRule;
import io.tenure.spi.ClientSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A session's own Lease, as others read it.
 *
 * @param id its name
 * @param uid differs for a later Lease of that name
 * @param version its resource version
 * @param renewal its version before others noted their {@code silence}
 * @param silence for how long others have seen no later renewal
 * @param ttl its duration
 * @param renewTime by its client's wall clock, so only a hint
 */
record SessionLease(
    String id,
    String uid,
    long version,
    long renewal,
    Duration silence,
    Duration ttl,
    Instant renewTime) {
  private static final Pattern SILENCE = Pattern.compile("(\\d{1,18}) (\\d{1,9})");

  /** Kubernetes accepts exactly six digits. */
  private static final DateTimeFormatter MICROS =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  static SessionLease of(Map<String, Object> lease) {
    Map<String, Object> metadata = Json.object(lease, "metadata");
    Matcher silence = SILENCE.matcher(Json.text(Json.object(metadata, "annotations"), Keys.SILENT));
    boolean isSilent = silence.matches();
    String seconds = Json.text(Json.object(lease, "spec"), "leaseDurationSeconds");
    String time = Json.text(Json.object(lease, "spec"), "renewTime");
    return new SessionLease(
        Json.text(metadata, "name"),
        Json.text(metadata, "uid"),
        Reply.version(lease),
        isSilent ? Long.parseLong(silence.group(1)) : Reply.version(lease),
        Duration.ofMillis(isSilent ? Long.parseLong(silence.group(2)) : 0),
        // If the field was deleted, the session lives as long as it can have asked for.
        seconds.isEmpty() ? KubernetesBackend.MAX_TTL : Duration.ofSeconds(Long.parseLong(seconds)),
        time.isEmpty() ? Instant.EPOCH : Instant.parse(time));
  }

  ExpiryRule.Sighting sighting() {
    return new ExpiryRule.Sighting(renewal, ttl, silence);
  }

  /** Whether its last renewal seems to be more than a TTL ago, or as far ahead. */
  boolean seemsLate() {
    return Duration.between(renewTime, Instant.now()).abs().compareTo(ttl) > 0;
  }

  /** Fail a deletion if the Lease has changed. */
  Map<String, Object> preconditions() {
    return Map.of("uid", uid, "resourceVersion", Long.toString(version));
  }

  /** A merge patch that fails if the Lease has changed. */
  Map<String, Object> noteSilence(Duration total) {
    Map<String, Object> metadata = new HashMap<>(preconditions());
    metadata.put("annotations", Map.of(Keys.SILENT, renewal + " " + total.toMillis()));
    return Map.of("metadata", metadata);
  }

  static Map<String, Object> create(String id, String store, ClientSpec spec) {
    String now = time(Instant.now());
    return Map.of(
        "apiVersion",
        "coordination.k8s.io/v1",
        "kind",
        "Lease",
        "metadata",
        Map.of("name", id, "labels", Map.of(Keys.STORE, store)),
        "spec",
        Map.of(
            "holderIdentity",
            spec.candidate(),
            "leaseDurationSeconds",
            roundedUp(spec.ttl()),
            "acquireTime",
            now,
            "renewTime",
            now));
  }

  /** Fails for a Lease of the same name that was created later. */
  static Map<String, Object> renew(String uid, long count, Instant now) {
    Map<String, Object> annotations =
        Map.of(Keys.RENEWALS, Long.toString(count), Keys.SILENT, Json.NULL);
    return Map.of(
        "metadata",
        Map.of("uid", uid, "annotations", annotations),
        "spec",
        Map.of("renewTime", time(now)));
  }

  private static long roundedUp(Duration ttl) {
    return ttl.plusSeconds(1).minusNanos(1).toSeconds();
  }

  static String time(Instant time) {
    return MICROS.format(time);
  }
}

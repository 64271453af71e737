package io.tenure.kubernetes.backend;

import io.tenure.spi.ClientSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;

/** What a session's own Lease has. Its times are for people; nothing depends on a wall clock. */
final class SessionLease {
  /** Kubernetes accepts exactly six digits. */
  private static final DateTimeFormatter MICROS =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private SessionLease() {}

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
  static Map<String, Object> renew(String uid) {
    return Map.of("metadata", Map.of("uid", uid), "spec", Map.of("renewTime", time(Instant.now())));
  }

  private static long roundedUp(Duration ttl) {
    return ttl.plusSeconds(1).minusNanos(1).toSeconds();
  }

  static String time(Instant time) {
    return MICROS.format(time);
  }
}

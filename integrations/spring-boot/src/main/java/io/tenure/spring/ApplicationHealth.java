package io.tenure.spring;

import io.tenure.CoordinationClient;
import io.tenure.Health;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What the health indicator says. Its own types are in different packages of Spring Boot 3 and 4.
 */
record ApplicationHealth(Map<String, CoordinationClient> clients, LeaderScheduledTasks jobs) {
  boolean isDown() {
    return clients.values().stream()
        .anyMatch(client -> client.health().status() == Health.Status.DOWN);
  }

  /** The state of the client; if there are several, that of each under its bean's name. */
  Map<String, Object> details() {
    if (clients.size() == 1) {
      return details(clients.values().iterator().next(), jobs.problems());
    }
    Map<String, Object> details = new LinkedHashMap<>();
    clients.forEach((name, client) -> details.put(name, details(client, List.of())));
    details.put("problems", jobs.problems());
    return details;
  }

  private static Map<String, Object> details(CoordinationClient client, List<String> problems) {
    Health health = client.health();
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("status", health.status());
    details.put("held", health.held());
    details.put(
        "elections", client.latches().stream().map(latch -> latch.standing().toString()).toList());
    details.put(
        "problems",
        Stream.concat(health.problems().stream(), problems.stream()).distinct().toList());
    return details;
  }
}

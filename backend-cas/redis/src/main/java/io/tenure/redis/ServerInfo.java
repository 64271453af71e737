package io.tenure.redis;

import static io.tenure.redis.ServerConnection.text;

import java.util.HashMap;
import java.util.Map;

/** The fields that a server reports in its answer to {@code INFO}. */
record ServerInfo(Map<String, String> fields) {
  static ServerInfo of(ServerConnection connection, Deadline deadline) {
    Map<String, String> fields = new HashMap<>();
    text(connection.call(deadline, "INFO"))
        .lines()
        .map(line -> line.split(":", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts -> fields.put(parts[0], parts[1]));
    return new ServerInfo(fields);
  }

  /**
   * Returns the server's Redis version. For Valkey, this is the version of Redis with which it is
   * compatible.
   */
  String version() {
    return field("redis_version");
  }

  boolean isSentinel() {
    return field("redis_mode").equals("sentinel") || field("server_mode").equals("sentinel");
  }

  boolean isCluster() {
    return field("cluster_enabled").equals("1");
  }

  String evictionPolicy() {
    return field("maxmemory_policy");
  }

  boolean hasReplicas() {
    return field("connected_slaves").matches("[1-9][0-9]*");
  }

  /**
   * Returns whether the primary stops accepting writes when it loses its replicas. INFO has the
   * field min_slaves_good_slaves only if both min-replicas-to-write and min-replicas-max-lag are
   * greater than zero.
   */
  boolean stopsWithoutReplicas() {
    return fields.containsKey("min_slaves_good_slaves");
  }

  private String field(String name) {
    return fields.getOrDefault(name, "");
  }
}

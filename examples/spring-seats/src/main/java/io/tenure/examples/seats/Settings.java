package io.tenure.examples.seats;

import java.time.Duration;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/// The application's own properties.
///
/// @param shards the number of shards, of which each replica should get a few
/// @param perEvent how many seats an event has
/// @param routeTimeout how long a request waits for an owner of its shard
/// @param tokens the bearer token of each customer
@ConfigurationProperties("seats")
record Settings(
    int shards, int perEvent, Duration routeTimeout, @DefaultValue Map<String, String> tokens) {}

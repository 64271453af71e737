package io.tenure.examples.seats;

import io.tenure.CoordinationClient;
import io.tenure.ShardedService;
import io.tenure.SingletonTask;
import io.tenure.spring.WebServices;
import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;

/// Start it several times with the same database.
@SpringBootApplication
@EnableConfigurationProperties(Settings.class)
public class SeatsApplication {
  private static final Duration TIME_LIMIT = Duration.ofMinutes(1);

  public static void main(String[] arguments) {
    SpringApplication.run(SeatsApplication.class, arguments);
  }

  @Bean
  ShardedService<Seats> seats(
      WebServices web, CoordinationClient client, Bookings bookings, Settings settings) {
    return web.serve(
        client.leaderLatch("seats"),
        settings.shards(),
        TIME_LIMIT,
        (lease, shard) -> new Seats(bookings, settings.perEvent(), bookings.load(lease, shard)));
  }

  /// The relay has a latch of its own, so that a step that fails moves no seats.
  @Bean
  @ConditionalOnProperty(name = "tenure.jobs.enabled", matchIfMissing = true)
  SingletonTask relay(CoordinationClient client, Outbox outbox) {
    return SingletonTask.startSteps(client.leaderLatch("outbox"), TIME_LIMIT, outbox::relay);
  }
}

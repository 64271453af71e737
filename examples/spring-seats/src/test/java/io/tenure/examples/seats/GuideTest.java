package io.tenure.examples.seats;

import static io.tenure.examples.seats.Customer.ANN;
import static io.tenure.examples.seats.Customer.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.http.HttpHeaders.AUTHORIZATION;

import io.tenure.CoordinationClient;
import io.tenure.LeaderService;
import io.tenure.Lease;
import io.tenure.ShardedService.Shard;
import io.tenure.examples.seats.LocalReplicas.Replica;
import io.tenure.spring.WebServices;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

/// Runs the service of `docs/guides/spring-boot.md`, which has one leader instead of shards.
class GuideTest {
  @EnableAutoConfiguration
  @EnableConfigurationProperties(Settings.class)
  @Import({
    Bookings.class,
    Controller.class,
    Customers.class,
    Forwarder.class,
    Outbox.class,
    SeatLoader.class
  })
  static class Application {
    @Bean
    LeaderService<Seats> seats(WebServices web, CoordinationClient client, SeatLoader loader) {
      return web.serve(client.leaderLatch("seats"), Duration.ofMinutes(1), loader::load);
    }
  }

  record SeatLoader(Bookings bookings) {
    Seats load(Lease lease) {
      return new Seats(bookings, 10, bookings.load(lease, new Shard(0, 1)));
    }
  }

  /// The profile hides this class from the component scan of [SeatsApplication].
  @Profile("guide")
  @RestController
  record Controller(LeaderService<Seats> seats, Customers customers, Forwarder forwarder) {
    @PostMapping("/bookings")
    ResponseEntity<?> book(
        @RequestBody Order order, @RequestHeader(AUTHORIZATION) String credentials)
        throws InterruptedException {
      String customer = customers.authenticate(credentials);
      return seats.route(
          Duration.ofSeconds(20),
          (lease, state) -> ResponseEntity.ok(state.book(lease, customer, order)),
          url -> forwarder.send(url, order, credentials));
    }
  }

  @Test
  void aFollowerForwardsToTheLeaderAndThenGoesOnWithItsState() throws Exception {
    try (var replicas = new LocalReplicas()) {
      Replica leader = replicas.start(Application.class, "--spring.profiles.active=guide");
      assertSells(leader, 1);
      Replica follower = replicas.start(Application.class, "--spring.profiles.active=guide");
      assertSells(follower, 2);
      leader.context().close();
      assertSells(follower, 3);
    }
  }

  private static void assertSells(Replica replica, int seat) throws Exception {
    assertThat(ANN.book(replica.port(), new Order(7, "order-" + seat)).body())
        .isEqualTo(json(new Ticket(7, seat, false)));
  }
}

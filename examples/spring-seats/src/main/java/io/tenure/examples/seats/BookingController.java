package io.tenure.examples.seats;

import static org.springframework.http.HttpHeaders.AUTHORIZATION;

import io.tenure.ShardedService;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

/// Takes the orders of customers, and those that other replicas forward, in the same way.
@RestController
class BookingController {
  private final ShardedService<Seats> seats;
  private final Customers customers;
  private final Forwarder forwarder;
  private final Settings settings;

  BookingController(
      ShardedService<Seats> seats, Customers customers, Forwarder forwarder, Settings settings) {
    this.seats = seats;
    this.customers = customers;
    this.forwarder = forwarder;
    this.settings = settings;
  }

  @PostMapping("/bookings")
  ResponseEntity<?> book(
      @RequestBody Order order,
      @RequestHeader(name = AUTHORIZATION, defaultValue = "") String credentials)
      throws InterruptedException {
    String customer = customers.authenticate(credentials);
    return seats.route(
        order.shardKey(),
        settings.routeTimeout(),
        (lease, state) -> ResponseEntity.ok(state.book(lease, customer, order)),
        url -> forwarder.send(url, order, credentials));
  }
}

package io.tenure.examples.seats;

import io.tenure.Lease;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;

/// The state of one shard in one term: the sold seats of its events. Calls run at the same time, so
/// this class is thread-safe.
final class Seats {
  private record Purchase(String customer, Order order) {}

  private final Bookings bookings;
  private final int perEvent;
  private final Map<Purchase, Integer> seatOfPurchase = new HashMap<>();
  private final Map<Long, Integer> lastSeatOfEvent = new HashMap<>();

  Seats(Bookings bookings, int perEvent, List<Booking> sold) {
    this.bookings = bookings;
    this.perEvent = perEvent;
    sold.forEach(this::remember);
  }

  /// Sells the next free seat, unless the order has got one already.
  synchronized Ticket book(Lease lease, String customer, Order order) {
    Integer earlier = seatOfPurchase.get(new Purchase(customer, order));
    if (earlier != null) {
      return new Ticket(order.event(), earlier, true);
    }
    int seat = lastSeatOfEvent.getOrDefault(order.event(), 0) + 1;
    if (seat > perEvent) {
      throw new ResponseStatusException(HttpStatus.CONFLICT, "The event is sold out.");
    }
    var booking = new Booking(customer, order, seat);
    // Memory changes only after the commit. If the commit's answer is lost, the guard ends the
    // term, and the next one reads what has happened.
    bookings.add(lease, booking);
    remember(booking);
    return new Ticket(order.event(), seat, false);
  }

  private void remember(Booking booking) {
    seatOfPurchase.put(new Purchase(booking.customer(), booking.order()), booking.seat());
    lastSeatOfEvent.merge(booking.order().event(), booking.seat(), Math::max);
  }
}

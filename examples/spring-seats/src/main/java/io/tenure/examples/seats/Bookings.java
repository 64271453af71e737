package io.tenure.examples.seats;

import io.tenure.Lease;
import io.tenure.ShardedService.Shard;
import io.tenure.spring.SpringFencingGuard;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/// The bookings in the database. Each transaction is guarded, so a former owner writes nothing.
@Component
class Bookings {
  private final JdbcClient jdbc;
  private final SpringFencingGuard guard;
  private final Outbox outbox;

  Bookings(JdbcClient jdbc, SpringFencingGuard guard, Outbox outbox) {
    this.jdbc = jdbc;
    this.guard = guard;
    this.outbox = outbox;
  }

  /// Reads a shard's bookings. The guard first shuts out the former owner, so none can follow.
  List<Booking> load(Lease lease, Shard shard) {
    return guard.call(
        lease,
        () ->
            jdbc.sql("SELECT * FROM booking").query((row, _) -> read(row)).list().stream()
                .filter(booking -> shard.owns(booking.order().shardKey()))
                .toList());
  }

  private static Booking read(ResultSet row) throws SQLException {
    var order = new Order(row.getLong("event"), row.getString("order_key"));
    return new Booking(row.getString("customer"), order, row.getInt("seat"));
  }

  /// Stores a booking and its confirmation in one transaction.
  void add(Lease lease, Booking booking) {
    Order order = booking.order();
    String confirmation = "You have seat %d at event %d.".formatted(booking.seat(), order.event());
    guard.run(
        lease,
        () -> {
          jdbc.sql("INSERT INTO booking (event, seat, customer, order_key) VALUES (?, ?, ?, ?)")
              .params(order.event(), booking.seat(), booking.customer(), order.key())
              .update();
          outbox.add(booking.customer(), confirmation);
        });
  }
}

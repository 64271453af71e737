package io.tenure.examples.seats;

import io.tenure.Lease;
import io.tenure.spring.SpringFencingGuard;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/// Mail to customers, which is sent at least once, and only if its transaction has committed.
@Component
class Outbox {
  private static final Logger log = LoggerFactory.getLogger(Outbox.class);
  private static final String OLDEST = "SELECT * FROM outbox ORDER BY id LIMIT 20";

  record Mail(long id, String customer, String message) {}

  private final JdbcClient jdbc;
  private final SpringFencingGuard guard;

  Outbox(JdbcClient jdbc, SpringFencingGuard guard) {
    this.jdbc = jdbc;
    this.guard = guard;
  }

  /// Adds a mail in the caller's transaction.
  void add(String customer, String message) {
    jdbc.sql("INSERT INTO outbox (customer, message) VALUES (?, ?)")
        .params(customer, message)
        .update();
  }

  /// Sends a batch, and returns the pause before the next one.
  Duration relay(Lease lease) {
    List<Mail> batch = guard.call(lease, () -> jdbc.sql(OLDEST).query(Mail.class).list());
    if (batch.isEmpty()) {
      return Duration.ofSeconds(1);
    }
    for (Mail mail : batch) {
      lease.ensureHeld(Duration.ZERO);
      send(mail);
    }
    List<Long> ids = batch.stream().map(Mail::id).toList();
    guard.run(
        lease, () -> jdbc.sql("DELETE FROM outbox WHERE id IN (:ids)").param("ids", ids).update());
    return Duration.ZERO;
  }

  /// Stands in for a mail service. It needs the id as an idempotency key, because a crash can
  /// repeat a batch.
  private static void send(Mail mail) {
    log.info("Mail {} to {}: {}", mail.id(), mail.customer(), mail.message());
  }
}

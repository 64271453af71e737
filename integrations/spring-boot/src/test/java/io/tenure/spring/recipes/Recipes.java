package io.tenure.spring.recipes;

import io.tenure.Lease;
import io.tenure.fencing.GuardedDatabase;
import io.tenure.fencing.JdbcFencingGuard;
import io.tenure.spring.LeaderScheduled;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * The recipes of the README and of {@code docs/guides/fencing.md}, and two unsafe variants.
 * Whatever the manual calls their work, each has to write one invoice for each order.
 */
class Recipes {
  /** The service that the work calls between its list and its writes. */
  interface Mail {
    void send(long order, String idempotencyKey);
  }

  private static final String OPEN = "SELECT id FROM orders WHERE NOT billed";

  private final GuardedDatabase database;
  private final JdbcTemplate jdbc;
  private final Orders orders;
  private final Mail mail;

  Recipes(GuardedDatabase database, JdbcTemplate jdbc, Orders orders, Mail mail) {
    this.database = database;
    this.jdbc = jdbc;
    this.orders = orders;
    this.mail = mail;
  }

  public void readme(Lease lease) throws SQLException {
    database.run(lease, tx -> rebuildReports(tx));
  }

  @LeaderScheduled(name = "reports", cron = "0 0 2 * * *", zone = "UTC", fenced = true)
  public void nightly(Lease lease, Instant due) {
    rebuildReports(due);
  }

  @LeaderScheduled(name = "billing", fixedDelay = "1h")
  public void billOrders(Lease lease) {
    for (long order : orders.open(lease)) {
      int amount = fetchPrice(order);
      orders.bill(lease, order, amount);
    }
  }

  public void sendMail(Lease lease) throws SQLException {
    for (long order : database.call(lease, tx -> openOrders(tx))) {
      lease.ensureHeld(Duration.ZERO);
      mail.send(order, "invoice-" + order);
      database.run(lease, tx -> markAsSent(tx, order));
    }
  }

  public void withoutIdleLimit(Lease lease) throws SQLException {
    try (Connection tx = jdbc.getDataSource().getConnection()) {
      tx.setAutoCommit(false);
      JdbcFencingGuard.onTable("tenure_fence").admit(tx, "reports", lease.token());
      rebuildReports(tx);
      tx.commit();
    }
  }

  public void withUnguardedList(Lease lease) {
    for (long order : jdbc.queryForList(OPEN, Long.class)) {
      orders.bill(lease, order, fetchPrice(order));
    }
  }

  private int fetchPrice(long order) {
    mail.send(order, "invoice-" + order);
    return 100;
  }

  @SuppressWarnings("unused") // The README passes the due time.
  private void rebuildReports(Instant due) {
    rebuildReports(DataSourceUtils.getConnection(jdbc.getDataSource()));
  }

  private void rebuildReports(Connection tx) {
    for (long order : openOrders(tx)) {
      fetchPrice(order);
      markAsSent(tx, order);
    }
  }

  private static List<Long> openOrders(Connection tx) {
    return on(tx).queryForList(OPEN, Long.class);
  }

  private static void markAsSent(Connection tx, long order) {
    on(tx).update("INSERT INTO invoices VALUES (?, 100)", order);
    on(tx).update("UPDATE orders SET billed = true WHERE id = ?", order);
  }

  private static JdbcTemplate on(Connection tx) {
    return new JdbcTemplate(new SingleConnectionDataSource(tx, true));
  }
}

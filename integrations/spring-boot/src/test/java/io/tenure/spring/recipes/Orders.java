package io.tenure.spring.recipes;

import io.tenure.Lease;
import io.tenure.spring.SpringFencingGuard;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** The transactions of the long job in {@code docs/guides/fencing.md}. */
class Orders {
  private final SpringFencingGuard guard;
  private final JdbcTemplate jdbc;

  Orders(SpringFencingGuard guard, JdbcTemplate jdbc) {
    this.guard = guard;
    this.jdbc = jdbc;
  }

  @Transactional
  public List<Long> open(Lease lease) {
    admit(lease);
    return jdbc.queryForList("SELECT id FROM orders WHERE NOT billed", Long.class);
  }

  @Transactional
  public void bill(Lease lease, long order, int amount) {
    admit(lease);
    jdbc.update("INSERT INTO invoices VALUES (?, ?)", order, amount);
    jdbc.update("UPDATE orders SET billed = true WHERE id = ?", order);
  }

  private void admit(Lease lease) {
    jdbc.execute("SET LOCAL idle_in_transaction_session_timeout = '15s'");
    jdbc.execute("SET LOCAL tcp_user_timeout = '15s'");
    guard.admit(lease);
  }
}

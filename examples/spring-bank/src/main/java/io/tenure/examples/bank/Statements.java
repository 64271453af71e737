package io.tenure.examples.bank;

import io.tenure.Lease;
import io.tenure.spring.LeaderScheduled;
import java.time.Instant;
import org.springframework.stereotype.Component;

@Component
class Statements {
  private final AccountRepository accounts;
  private final DailyTotalRepository totals;

  Statements(AccountRepository accounts, DailyTotalRepository totals) {
    this.accounts = accounts;
    this.totals = totals;
  }

  @LeaderScheduled(
      name = "statements",
      cron = "${statements.cron}",
      zone = "UTC",
      timeLimit = "10m",
      fenced = true)
  public void recordTotal(Lease lease, Instant due) {
    // The due time is the key, so a repeated run replaces its row.
    totals.save(new DailyTotal(due, accounts.total()));
  }
}

package io.tenure.examples.bank;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.time.Instant;

@Entity
class DailyTotal {
  @Id private long dueSecond;
  private long total;

  protected DailyTotal() {}

  DailyTotal(Instant due, long total) {
    this.dueSecond = due.getEpochSecond();
    this.total = total;
  }

  long total() {
    return total;
  }
}

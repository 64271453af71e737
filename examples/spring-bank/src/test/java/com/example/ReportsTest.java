package com.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.CoordinationClient;
import io.tenure.Lease;
import io.tenure.fencing.StaleTokenException;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.TestPropertySource;

// The page omits the first two annotations. The second keeps out the settings of the bank.
@org.junit.jupiter.api.Tag("full")
@TestPropertySource(properties = "spring.config.location=classpath:getting-started/")
@SpringBootTest(
    properties = {"tenure.jobs.enabled=false", "spring.datasource.url=jdbc:h2:mem:test"})
class ReportsTest {
  @Autowired CoordinationClient client;
  @Autowired Reports reports;
  @Autowired JdbcTemplate jdbc;

  @Test
  void aFormerLeaderCannotOverwriteTheReport() throws InterruptedException {
    Instant due = Instant.parse("2030-01-01T02:00:00Z");
    Lease former = client.lock("reports").acquire();
    reports.write(former, due);
    former.close();

    try (Lease current = client.lock("reports").acquire()) {
      reports.write(current, due);

      assertThatThrownBy(() -> reports.write(former, due)).isInstanceOf(StaleTokenException.class);
      assertThat(jdbc.queryForList("SELECT token FROM report", Long.class))
          .containsExactly(current.token().value());
    }
  }
}

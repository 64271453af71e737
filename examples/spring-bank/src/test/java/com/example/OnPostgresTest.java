package com.example;

import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

@Tag("full")
@NeedsStore("postgresql")
class OnPostgresTest {
  @Test
  void theJobRunsOnItsSchedule() {
    try (StoreServer database = Servers.postgresql().unsafeNoFsync().start();
        ConfigurableApplicationContext application =
            SpringApplication.run(
                Application.class,
                "--spring.config.location=classpath:getting-started/",
                "--spring.datasource.url=" + database.url(),
                "--tenure.lease-ttl=5m")) {
      JdbcTemplate jdbc = application.getBean(JdbcTemplate.class);
      eventually(() -> assertThat(jdbc.queryForList("SELECT * FROM report")).isNotEmpty());
    }
  }
}

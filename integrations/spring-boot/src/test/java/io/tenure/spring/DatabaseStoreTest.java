package io.tenure.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.tenure.CoordinationClient;
import io.tenure.postgres.PostgresBackend;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.init.DataSourceScriptDatabaseInitializer;
import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.boot.sql.init.DatabaseInitializationSettings;
import org.springframework.boot.sql.init.dependency.DatabaseInitializationDependencyConfigurer;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** An application that has a database, and names no store. */
class DatabaseStoreTest {
  private static final String H2 = "jdbc:h2:mem:replaced";

  private static ApplicationContextRunner application(String database) {
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(TenureAutoConfiguration.class))
        .withBean("database", DataSource.class, () -> pool(database));
  }

  private static DataSource pool(String database) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(database);
    return pool;
  }

  static class Job {
    final CountDownLatch ran = new CountDownLatch(1);

    @LeaderScheduled(name = "reports", every = "1s")
    void run() {
      ran.countDown();
    }
  }

  /** As those of Flyway and Liquibase. Being lazy, they run only if something waits for them. */
  @Configuration(proxyBeanMethods = false)
  @Import(DatabaseInitializationDependencyConfigurer.class)
  static class Migrations {
    @Bean
    @Lazy
    DataSourceScriptDatabaseInitializer migrations(DataSource database) {
      DatabaseInitializationSettings settings = new DatabaseInitializationSettings();
      settings.setMode(DatabaseInitializationMode.ALWAYS);
      settings.setSchemaLocations(List.of("classpath:io/tenure/postgres/tables.sql"));
      return new DataSourceScriptDatabaseInitializer(database, settings);
    }
  }

  @Test
  @NeedsStore("postgresql")
  void itsPostgresKeepsTheLeasesOfItsJobsOnceItIsMigrated() {
    try (StoreServer server = Servers.postgresql().unsafeNoFsync().start()) {
      application(server.url())
          .withUserConfiguration(Migrations.class)
          .withBean(Job.class)
          .run(
              context -> {
                assertThat(context.getBeanFactory().containsSingleton("migrations")).isTrue();
                context.getBean(Job.class).ran.await();
              });

      // The client was closed before the pool.
      assertThat(
              new JdbcTemplate(new DriverManagerDataSource(server.url()))
                  .queryForObject("SELECT count(*) FROM tenure_session", Integer.class))
          .isZero();
    }
  }

  @Test
  @NeedsStore("postgresql")
  void anApplicationMayStartBeforeItsDatabase() {
    try (StoreServer server = Servers.postgresql().unsafeNoFsync().start()) {
      server.stop();
      application(server.url())
          .withBean(Job.class)
          .run(
              context -> {
                server.start();
                context.getBean(Job.class).ran.await();
              });
    }
  }

  @Test
  void anotherDatabaseInATestIsRefusedWithTheStoreForTests() {
    application(H2)
        .run(
            context ->
                assertThat(
                        new SetupFailureAnalyzer()
                            .analyze(context.getStartupFailure())
                            .getDescription())
                    .contains("the application's database is H2", "set tenure.store=memory:"));
    application(H2)
        .withPropertyValues("tenure.store=memory:")
        .run(context -> assertThat(context).hasSingleBean(CoordinationClient.class));
  }

  @Test
  void withoutTheArtifactOrWithTwoDatabasesTheStoreMustBeNamed() {
    List.of(
            application(H2).withClassLoader(new FilteredClassLoader(PostgresBackend.class)),
            application(H2).withBean("other", DataSource.class, () -> pool(H2)),
            application(H2).withPropertyValues("tenure.username=a", "tenure.password=b"))
        .forEach(
            application ->
                application.run(
                    context ->
                        assertThat(context)
                            .getFailure()
                            .rootCause()
                            .hasMessageStartingWith("tenure.store is etcd://host:port")));
  }
}

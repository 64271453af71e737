package io.tenure.spring.recipes;

import com.zaxxer.hikari.HikariDataSource;
import io.tenure.fencing.GuardedDatabase;
import io.tenure.spring.TenureAutoConfiguration;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;

/** An application with the {@link Recipes}, whose jobs the test calls with leases of its own. */
final class Replica implements AutoCloseable {
  volatile Freezer freezer = new Freezer(Freezer.NEVER);
  volatile Consumer<String> onSend = key -> {};

  private final HikariDataSource pool = new HikariDataSource();
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();

  @EnableTransactionManagement(proxyTargetClass = true)
  static class Transactions {}

  /**
   * Starts the application.
   *
   * @param url the database, in which {@code LIMIT} stands for the idle limit
   */
  Replica(String url, Duration idleLimit) throws SQLException {
    String limit = idleLimit.toSeconds() + "s";
    pool.setJdbcUrl(url.replace("LIMIT", limit));
    pool.setMaximumPoolSize(1);
    DataSource source = Freezer.watch(DataSource.class, pool, () -> freezer.beforeCall());
    GuardedDatabase database = GuardedDatabase.using(source).withIdleLimit(idleLimit).createTable();
    JdbcTemplate jdbc =
        new JdbcTemplate(source) {
          /** Only the lines that the guide marks as PostgreSQL's come here. */
          @Override
          public void execute(String sql) {
            if (url.contains("postgresql")) {
              super.execute(sql.replace("15s", limit));
            }
          }
        };

    TestPropertyValues.of(
            "tenure.store=memory:", "tenure.jobs.enabled=false", "tenure.lease-ttl=" + limit)
        .applyTo(context);
    context.registerBean(DataSource.class, () -> source);
    context.registerBean(DataSourceTransactionManager.class, source);
    context.registerBean(JdbcTemplate.class, () -> jdbc);
    context.registerBean(GuardedDatabase.class, () -> database);
    context.registerBean(Recipes.Mail.class, () -> (order, key) -> send(key));
    context.register(
        Transactions.class, Orders.class, Recipes.class, TenureAutoConfiguration.class);
    context.refresh();
  }

  private void send(String key) {
    freezer.beforeCall();
    onSend.accept(key);
  }

  Recipes recipes() {
    return context.getBean(Recipes.class);
  }

  /** Returns a template whose calls are neither counted nor stopped. */
  JdbcTemplate jdbc() {
    return new JdbcTemplate(pool);
  }

  @Override
  public void close() {
    context.close();
    pool.close();
  }
}

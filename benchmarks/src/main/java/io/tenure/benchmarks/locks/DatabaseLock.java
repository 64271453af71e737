package io.tenure.benchmarks.locks;

import com.github.kagkarlsson.scheduler.SchedulerName;
import com.github.kagkarlsson.scheduler.SystemClock;
import com.github.kagkarlsson.scheduler.TaskResolver;
import com.github.kagkarlsson.scheduler.event.SchedulerListeners;
import com.github.kagkarlsson.scheduler.jdbc.JdbcTaskRepository;
import com.github.kagkarlsson.scheduler.task.Execution;
import com.github.kagkarlsson.scheduler.task.helper.OneTimeTask;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.zaxxer.hikari.HikariDataSource;
import io.tenure.CoordinationClient;
import io.tenure.postgres.PostgresBackend;
import io.tenure.spi.Backend;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;

/** The locks in PostgreSQL that are compared. */
enum DatabaseLock {
  ADVISORY("`pg_advisory_lock`", DatabaseLock::advisory),
  RAW("INSERT + DELETE", DatabaseLock::insertAndDelete),
  SHEDLOCK("ShedLock", DatabaseLock::shedLock),
  SPRING("Spring Integration", DatabaseLock::spring),
  DB_SCHEDULER("db-scheduler", DatabaseLock::dbScheduler),
  TENURE("Tenure, `using(pool)`", pool -> tenure(PostgresBackend.using(pool))),
  TENURE_OWN(
      "Tenure, `connect(address)`", pool -> tenure(PostgresBackend.connect(pool.getJdbcUrl())));

  /**
   * The libraries that Tenure is compared with. The plain SQL variants only show what the database
   * can do.
   */
  static final List<DatabaseLock> PEERS = List.of(SHEDLOCK, SPRING, DB_SCHEDULER);

  /** The polling interval of all locks that poll, which is Spring Integration's default. */
  static final long POLL_MILLIS = 100;

  private static final Duration TTL = Duration.ofMinutes(2);

  /**
   * The tables of the compared libraries, with only the columns that they use and without optional
   * indexes.
   */
  static final String TABLES =
      """
      CREATE TABLE raw (name text PRIMARY KEY);
      CREATE TABLE shedlock (name text PRIMARY KEY, locked_by text, locked_at timestamp,
        lock_until timestamp);
      CREATE TABLE int_lock (lock_key text, region text, client_id text, created_date timestamp,
        expired_after timestamp, PRIMARY KEY (lock_key, region));
      CREATE TABLE scheduled_tasks (task_name text, task_instance text, task_data bytea,
        version bigint, picked boolean, picked_by text, consecutive_failures int,
        execution_time timestamptz, last_heartbeat timestamptz, last_success timestamptz,
        last_failure timestamptz, PRIMARY KEY (task_name, task_instance))""";

  final String title;
  final Function<HikariDataSource, Client> client;

  /** The thread-safe client of one replica. */
  interface Client extends Locker {
    /**
     * Waits for the lock and acquires it. Closing the result releases the lock, which must happen
     * on the same thread.
     */
    AutoCloseable acquire(String name) throws Exception;

    @Override
    default void cycle(String name) throws Exception {
      acquire(name).close();
    }

    @Override
    default void close() {}
  }

  DatabaseLock(String title, Function<HikariDataSource, Client> client) {
    this.title = title;
    this.client = client;
  }

  private static <T> T poll(Callable<Optional<T>> attempt) throws Exception {
    Optional<T> found = attempt.call();
    while (found.isEmpty()) {
      Thread.sleep(POLL_MILLIS);
      found = attempt.call();
    }
    return found.get();
  }

  /** Runs a statement whose parameter is the name, and returns how many rows it changed. */
  private static int execute(Connection connection, String sql, String name) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setString(1, name);
      return statement.execute() ? 0 : statement.getUpdateCount();
    }
  }

  private static int execute(DataSource pool, String sql, String name) throws SQLException {
    try (Connection connection = pool.getConnection()) {
      return execute(connection, sql, name);
    }
  }

  private static Client advisory(DataSource pool) {
    return name -> {
      Connection connection = pool.getConnection();
      execute(connection, "SELECT pg_advisory_lock(hashtext(?))", name);
      return () -> {
        try (connection) {
          execute(connection, "SELECT pg_advisory_unlock(hashtext(?))", name);
        }
      };
    };
  }

  /** Creates a lock that is held while a row exists. */
  private static Client insertAndDelete(DataSource pool) {
    String insert = "INSERT INTO raw VALUES (?) ON CONFLICT DO NOTHING";
    return name -> {
      poll(() -> Optional.of(execute(pool, insert, name)).filter(rows -> rows == 1));
      return () -> execute(pool, "DELETE FROM raw WHERE name = ?", name);
    };
  }

  static Client shedLock(DataSource pool) {
    return shedLock(
        new JdbcTemplateLockProvider(
            JdbcTemplateLockProvider.Configuration.builder()
                .withJdbcTemplate(new JdbcTemplate(pool))
                .usingDbTime()
                .build()));
  }

  static Client shedLock(LockProvider provider) {
    // Use a very long lockAtMostFor, because ShedLock does not renew a lock, and some locks must
    // stay held for the whole benchmark run.
    Duration atMost = Duration.ofDays(1);
    return name ->
        poll(() -> provider.lock(new LockConfiguration(Instant.now(), name, atMost, Duration.ZERO)))
            ::unlock;
  }

  private static Client spring(DataSource pool) {
    DefaultLockRepository repository = new DefaultLockRepository(pool);
    repository.setTransactionManager(new DataSourceTransactionManager(pool));
    repository.afterPropertiesSet();
    repository.afterSingletonsInstantiated();
    JdbcLockRegistry registry = new JdbcLockRegistry(repository, TTL);
    return name -> {
      Lock lock = registry.obtain(name);
      lock.lockInterruptibly();
      return lock::unlock;
    };
  }

  /**
   * Imitates a lock with db-scheduler, which has no locks. The client sends db-scheduler's requests
   * for one run of a task, without using its threads.
   */
  private static Client dbScheduler(DataSource pool) {
    OneTimeTask<Void> task = Tasks.oneTime("job").execute((instance, context) -> {});
    SystemClock clock = new SystemClock();
    JdbcTaskRepository tasks =
        new JdbcTaskRepository(
            pool,
            false,
            "scheduled_tasks",
            new TaskResolver(SchedulerListeners.NOOP, clock, List.of(task)),
            new SchedulerName.Fixed("replica"),
            false,
            clock);
    Set<String> known = ConcurrentHashMap.newKeySet();
    return name -> {
      if (known.add(name)) {
        tasks.createIfNotExists(task.schedulableInstance(name));
      }
      Execution picked =
          poll(() -> tasks.getExecution("job", name).flatMap(due -> tasks.pick(due, clock.now())));
      return () -> tasks.reschedule(picked, clock.now(), clock.now(), null, 0);
    };
  }

  static Client tenure(Backend backend) {
    CoordinationClient client =
        CoordinationClient.builder(backend).leaseTtl(TTL).requestTimeout(TTL.dividedBy(3)).build();
    return new Client() {
      @Override
      public AutoCloseable acquire(String name) throws InterruptedException {
        return client.lock(name).acquire();
      }

      @Override
      public void close() {
        client.close();
      }
    };
  }
}

package io.tenure.examples.seats;

import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.testkit.server.ChildProgram;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/// Processes of the application, and their servers. Each process leaves its log in
/// `target/servers`.
final class Fleet implements AutoCloseable {
  /// The limit of a wait, which only a defect exceeds.
  static final Duration BOUND = Duration.ofMinutes(5);

  private static final Pattern STARTED = Pattern.compile("Tomcat started on port ([0-9]+)");

  record Replica(String name, ChildProgram program, int port) {}

  private final Deque<Runnable> closers = new ArrayDeque<>();
  private final List<String> settings = new ArrayList<>();
  private int started;
  final JdbcTemplate jdbc;
  final CommitProxy proxy;

  /// Starts PostgreSQL for the data, and the store for the leases unless that is PostgreSQL too.
  Fleet(String store) throws IOException {
    StoreServer database = Servers.postgresql().unsafeNoFsync().start();
    closers.push(database::close);
    proxy = new CommitProxy(database);
    closers.push(proxy::close);
    if (store.equals("etcd")) {
      StoreServer etcd = Servers.etcd().unsafeNoFsync().start();
      closers.push(etcd::close);
      settings.add("--tenure.store=etcd://" + etcd.address());
    }
    settings.addAll(
        List.of(
            "--server.address=127.0.0.1",
            "--server.port=0",
            "--spring.datasource.url="
                + database.url().replace(database.address(), "127.0.0.1:" + proxy.port()),
            "--seats.per-event=1000000",
            Customer.ANN.setting()));

    var source = new SingleConnectionDataSource(database.url(), true);
    closers.push(source::destroy);
    new ResourceDatabasePopulator(new ClassPathResource("schema.sql")).execute(source);
    jdbc = new JdbcTemplate(source);
    // Without the primary key, only Tenure keeps a seat from being sold twice.
    jdbc.execute(
        """
        ALTER TABLE booking DROP CONSTRAINT booking_pkey,
          ADD id BIGSERIAL, ADD seller TEXT DEFAULT current_setting('application_name')
        """);
  }

  /// Starts a process, and waits until it listens. Its bookings have its name as their seller.
  Replica start(List<String> moreSettings) {
    String name = "replica-" + ++started;
    List<String> arguments = new ArrayList<>(settings);
    arguments.addAll(moreSettings);
    arguments.add("--spring.datasource.hikari.data-source-properties.ApplicationName=" + name);
    ChildProgram program = ChildProgram.start(SeatsApplication.class, arguments);
    closers.push(() -> keepLog(name, program));
    closers.push(program::close);
    eventually(BOUND, () -> assertThat(program.output()).containsPattern(STARTED));
    String port = STARTED.matcher(program.output()).results().findFirst().orElseThrow().group(1);
    return new Replica(name, program, Integer.parseInt(port));
  }

  private static void keepLog(String name, ChildProgram program) {
    try {
      String file = "%d-%s.log".formatted(program.handle().pid(), name);
      Files.writeString(Path.of("target/servers", file), program.output());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    closers.forEach(Runnable::run);
  }
}

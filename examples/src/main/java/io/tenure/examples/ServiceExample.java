package io.tenure.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tenure.CoordinationClient;
import io.tenure.LeaderLatch;
import io.tenure.LeaderService;
import io.tenure.Lease;
import io.tenure.NoLeaderException;
import io.tenure.ShardedService;
import io.tenure.fencing.GuardedDatabase;
import io.tenure.spi.Backend;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import org.h2.jdbcx.JdbcDataSource;

/// Shows a leader that holds a state and answers requests, which the other replicas forward to it.
/// Two replicas hand out ticket numbers over HTTP, and no request fails when the leader stops.
///
/// With `-Dshards=4`, the replicas divide the events among them instead.
public final class ServiceExample {
  private static final Duration TIME_LIMIT = Duration.ofSeconds(30);
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private ServiceExample() {}

  /// Asks the second replica for a ticket before and after the first one has stopped.
  public static void main(String... args) throws Exception {
    run(Stores.fromArguments(args), Integer.getInteger("shards", 0));
  }

  static void run(Backend store, int shards) throws Exception {
    JdbcDataSource dataSource = new JdbcDataSource();
    dataSource.setURL("jdbc:h2:mem:tickets");
    try (Connection keepsTheDatabase = dataSource.getConnection();
        Statement setup = keepsTheDatabase.createStatement();
        HttpClient http = HttpClient.newHttpClient()) {
      setup.execute(
          "CREATE TABLE tickets (event VARCHAR, number BIGINT, PRIMARY KEY (event, number))");
      GuardedDatabase database = GuardedDatabase.using(dataSource).createTable();

      Replica first = new Replica("first", store, shards, database, http);
      IO.println(send(http, first.url, "concert").text());
      try (Replica second = new Replica("second", store, shards, database, http)) {
        IO.println(send(http, second.url, "concert").text());
        first.close();
        IO.println(send(http, second.url, "concert").text());
      }
    }
  }

  private record Response(int status, String text) {}

  private static Response send(HttpClient http, String url, String event)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url))
            .POST(HttpRequest.BodyPublishers.ofString(event))
            .timeout(PATIENCE.multipliedBy(2))
            .build();
    HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
    return new Response(response.statusCode(), response.body());
  }

  /// The `route` of either kind of service. An application needs only one of them.
  private interface Router {
    Response route(
        String event,
        Duration timeout,
        LeaderService.Call<Tickets, Response, Exception> here,
        LeaderService.Forward<Response, Exception> forward)
        throws Exception;
  }

  /// What one process of the application runs.
  private static final class Replica implements AutoCloseable {
    private final String name;
    private final HttpClient http;
    private final HttpServer server;
    private final String url;
    private final CoordinationClient client;
    private final Router tickets;
    private final Runnable handOver;

    Replica(String name, Backend store, int shards, GuardedDatabase database, HttpClient http)
        throws IOException {
      this.name = name;
      this.http = http;
      server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
      url = "http://127.0.0.1:" + server.getAddress().getPort() + "/tickets";
      client = CoordinationClient.builder(store).candidate(name).build();
      LeaderLatch latch = client.leaderLatch("tickets");
      if (shards == 0) {
        LeaderService<Tickets> service =
            LeaderService.start(
                latch, url, TIME_LIMIT, lease -> new Tickets(database, lease, _ -> true));
        tickets = (_, timeout, here, forward) -> service.route(timeout, here, forward);
        handOver = service::close;
      } else {
        ShardedService<Tickets> service =
            ShardedService.start(
                latch,
                shards,
                url,
                TIME_LIMIT,
                (lease, shard) -> new Tickets(database, lease, shard::owns));
        tickets = service::route;
        handOver = service::close;
      }
      // A request may wait for a leader, so it needs a thread of its own.
      server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
      server.createContext("/tickets", this::handle);
      server.start();
    }

    private void handle(HttpExchange exchange) throws IOException {
      Response response = answer(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
      byte[] body = response.text().getBytes(UTF_8);
      try (exchange) {
        exchange.sendResponseHeaders(response.status(), body.length);
        exchange.getResponseBody().write(body);
      }
    }

    private Response answer(String event) {
      try {
        return tickets.route(
            event,
            PATIENCE,
            (lease, state) ->
                new Response(200, "ticket " + state.next(lease, event) + " from " + name),
            leader -> send(http, leader, event));
      } catch (NoLeaderException e) {
        return new Response(503, "no ticket was issued: " + e);
      } catch (Exception e) {
        return new Response(500, "a ticket may have been issued: " + e);
      }
    }

    /// The server stops after the handover, because others forward to it until then.
    @Override
    public void close() {
      handOver.run();
      server.stop(10);
      client.close();
    }
  }

  /// The state of the leader, or of one shard. Each term reads it anew, because another replica may
  /// have led.
  private static final class Tickets {
    private final GuardedDatabase database;
    private final Map<String, Long> last;

    Tickets(GuardedDatabase database, Lease lease, Predicate<String> owns) throws SQLException {
      this.database = database;
      last = database.call(lease, Tickets::readLast);
      last.keySet().removeIf(owns.negate());
    }

    private static Map<String, Long> readLast(Connection tx) throws SQLException {
      Map<String, Long> last = new HashMap<>();
      try (Statement query = tx.createStatement();
          ResultSet rows =
              query.executeQuery("SELECT event, MAX(number) FROM tickets GROUP BY event")) {
        while (rows.next()) {
          last.put(rows.getString(1), rows.getLong(2));
        }
      }
      return last;
    }

    /// Calls run at the same time. Memory changes only after the database has committed.
    synchronized long next(Lease lease, String event) throws SQLException {
      long number = last.getOrDefault(event, 0L) + 1;
      database.run(
          lease,
          tx -> {
            try (PreparedStatement insert =
                tx.prepareStatement("INSERT INTO tickets VALUES (?, ?)")) {
              insert.setString(1, event);
              insert.setLong(2, number);
              insert.executeUpdate();
            }
          });
      last.put(event, number);
      return number;
    }
  }
}

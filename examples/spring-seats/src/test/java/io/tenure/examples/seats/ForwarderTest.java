package io.tenure.examples.seats;

import static io.tenure.examples.seats.Customer.ANN;
import static io.tenure.examples.seats.Customer.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.tenure.LeaderService;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.web.client.ResourceAccessException;

/// A replica forwards to an owner that the test plays.
class ForwarderTest {
  private static final Order ORDER = new Order(7, "a");

  private record Received(Headers headers, String body) {}

  private final LocalReplicas replicas = new LocalReplicas();
  private final List<Received> received = new CopyOnWriteArrayList<>();
  private final HttpServer owner;
  private final String ownersUrl;

  ForwarderTest() throws IOException {
    owner = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    ownersUrl = "http://127.0.0.1:" + owner.getAddress().getPort();
    owner.start();
  }

  @AfterEach
  void stop() {
    replicas.close();
    owner.stop(0);
  }

  @Test
  void onlyTheOrderAndTheCredentialsGoOutAndTheOwnersAnswerComesBack() throws Exception {
    answerWith(exchange -> {
      exchange.getResponseHeaders().add("Content-Type", "text/plain");
      exchange.getResponseHeaders().add("Retry-After", "9");
      exchange.sendResponseHeaders(429, 0);
      exchange.getResponseBody().write("slow down".getBytes(UTF_8));
      exchange.close();
    });

    HttpResponse<String> answer =
        Customer.send(ANN.request(startFollower(), json(ORDER)).header("Cookie", "a=b"));

    assertThat(answer.statusCode()).isEqualTo(429);
    assertThat(answer.body()).isEqualTo("slow down");
    assertThat(answer.headers().firstValue("Content-Type")).contains("text/plain");
    assertThat(answer.headers().firstValue("Retry-After")).contains("9");
    assertThat(received).extracting(Received::body).containsExactly(json(ORDER));
    assertThat(received.getFirst().headers())
        .containsEntry("Authorization", List.of("Bearer token-of-ann"))
        .doesNotContainKey("Cookie");
  }

  @Test
  void aForwardThatBreaksIsABadGatewayAndIsNotSentAgain() throws Exception {
    answerWith(exchange -> exchange.close());

    assertThat(ANN.book(startFollower(), ORDER).statusCode()).isEqualTo(502);
    assertThat(received).hasSize(1);
  }

  @Test
  void aForwardThatGetsNoAnswerBreaks() {
    answerWith(_ -> {});
    var forwarder = new Forwarder(new Settings(1, 1, Duration.ofMillis(100), Map.of()));

    assertThatThrownBy(() -> forwarder.send(ownersUrl, ORDER, "Bearer token"))
        .isInstanceOf(ResourceAccessException.class);
  }

  @Test
  void anOrderThatFindsNoOwnerMayBeTriedAgain() throws Exception {
    // This leader has no address, so it never serves.
    replicas.client().leaderLatch("seats").start().await();
    int port = replicas.start(SeatsApplication.class, "--seats.route-timeout=100ms").port();

    HttpResponse<String> answer = ANN.book(port, ORDER);

    assertThat(answer.statusCode()).isEqualTo(503);
    assertThat(answer.headers().firstValue("Retry-After")).contains("1");
  }

  private void answerWith(HttpHandler handler) {
    owner.createContext(
        "/bookings",
        exchange -> {
          String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
          received.add(new Received(exchange.getRequestHeaders(), body));
          handler.handle(exchange);
        });
  }

  /// Returns the port of a replica that forwards everything, because a single leader was there
  /// first.
  private int startFollower() throws InterruptedException {
    Duration limit = Duration.ofMinutes(1);
    LeaderService<String> leader =
        LeaderService.start(replicas.client().leaderLatch("seats"), ownersUrl, limit, _ -> "state");
    leader.route(limit, (_, state) -> state, url -> url);
    return replicas.start(SeatsApplication.class, "--seats.route-timeout=2m").port();
  }
}

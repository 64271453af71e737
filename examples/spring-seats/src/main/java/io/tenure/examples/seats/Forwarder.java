package io.tenure.examples.seats;

import static org.springframework.http.HttpHeaders.AUTHORIZATION;
import static org.springframework.http.HttpHeaders.CONTENT_TYPE;
import static org.springframework.http.HttpHeaders.RETRY_AFTER;
import static org.springframework.http.HttpHeaders.WWW_AUTHENTICATE;

import io.tenure.NoLeaderException;
import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.ErrorResponse;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;

/// Sends an order to the replica that owns its seats, and tells the caller what became of it.
@RestControllerAdvice
class Forwarder {
  private static final Logger log = LoggerFactory.getLogger(Forwarder.class);

  private final RestClient http;

  Forwarder(Settings settings) {
    // A request that broke may have been applied, so the client must never resend it. The JDK's
    // client resends no POST, whereas one that Spring picks from the class path may.
    var requests =
        new JdkClientHttpRequestFactory(
            HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofSeconds(2))
                .build());
    // A frozen owner never answers, but a healthy one may wait in its own route.
    requests.setReadTimeout(settings.routeTimeout().multipliedBy(2));
    http = RestClient.builder().requestFactory(requests).build();
  }

  /// Sends the typed order and the caller's credentials, which the owner checks again, so that it
  /// need not trust this replica. The caller's other headers describe another connection and body,
  /// or could pose as those of a proxy, so they are never copied.
  ResponseEntity<byte[]> send(String url, Order order, String credentials) {
    return http.post()
        .uri(url + "/bookings")
        .header(AUTHORIZATION, credentials)
        .contentType(MediaType.APPLICATION_JSON)
        .body(order)
        .exchangeForRequiredValue((_, answer) -> passOn(answer));
  }

  /// Keeps the owner's status and body, also for a 4xx, because the answer must not depend on which
  /// replica the caller has reached. `retrieve()` would throw, and turn "sold out" into a 500.
  private static ResponseEntity<byte[]> passOn(ClientHttpResponse answer) throws IOException {
    ResponseEntity.BodyBuilder copy = ResponseEntity.status(answer.getStatusCode());
    for (String name : List.of(CONTENT_TYPE, RETRY_AFTER, WWW_AUTHENTICATE)) {
      answer.getHeaders().getOrEmpty(name).forEach(value -> copy.header(name, value));
    }
    return copy.body(answer.getBody().readAllBytes());
  }

  /// No replica has taken the order, so any caller may try again.
  @ExceptionHandler
  ErrorResponse noOwner(NoLeaderException e) {
    log.warn("An order has found no owner: {}", e.getMessage());
    return ErrorResponse.builder(e, HttpStatus.SERVICE_UNAVAILABLE, "Nothing was booked.")
        .header(RETRY_AFTER, "1")
        .build();
  }

  /// The owner may have booked the seat, so only the idempotency key makes a repetition safe. This
  /// is no `catch` in [#send], because `route` has to see a failure to connect in order to wait.
  @ExceptionHandler
  ErrorResponse brokenForward(ResourceAccessException e) {
    log.warn("A forward broke: {}", e.getMessage());
    return ErrorResponse.create(
        e, HttpStatus.BAD_GATEWAY, "The seat may be booked. Repeat the order with the same key.");
  }
}

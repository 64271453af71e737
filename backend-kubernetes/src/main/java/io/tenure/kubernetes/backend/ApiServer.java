package io.tenure.kubernetes.backend;

import io.tenure.spi.RequestTimeouts;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * One client's requests for the Leases of a namespace. They never block, and fail with a {@link
 * StoreException}.
 */
final class ApiServer {
  private static final String MERGE_PATCH = "merge-patch+json";
  private static final String JSON_PATCH = "json-patch+json";
  private static final int MICROS_PER_SECOND = 1_000_000;

  private final Settings settings;
  private final HttpClients clients;
  private final Duration timeout;
  private final RequestTimeouts timeouts;
  private final AtomicLong micros = new AtomicLong();

  ApiServer(Settings settings, HttpClients clients, Duration timeout) {
    this.settings = settings;
    this.clients = clients;
    this.timeout = timeout;
    this.timeouts = new RequestTimeouts(timeout);
  }

  /** The latest time that an answer had, in microseconds since 1970; 0 before the first. */
  long micros() {
    return micros.get();
  }

  /** Reads a Lease as it is in etcd. */
  CompletableFuture<Reply> get(String lease) {
    return send("GET", "/" + lease, "json", Optional.empty());
  }

  /** Reads Leases from the API server's memory, which may be a moment behind. */
  CompletableFuture<Reply> list(String label) {
    return send(
        "GET",
        "?resourceVersion=0&labelSelector=" + label.replace("/", "%2F").replace("=", "%3D"),
        "json",
        Optional.empty());
  }

  CompletableFuture<Reply> create(Map<String, Object> lease) {
    return send("POST", "", "json", Optional.of(lease));
  }

  CompletableFuture<Reply> merge(String lease, Map<String, Object> change) {
    return send("PATCH", "/" + lease, MERGE_PATCH, Optional.of(change));
  }

  /** Applies all steps, or none if a test among them fails. */
  CompletableFuture<Reply> patch(String lease, List<Map<String, Object>> steps) {
    return send("PATCH", "/" + lease, JSON_PATCH, Optional.of(steps));
  }

  /** Deletes a Lease if it has these values; the server ignores them in the address. */
  CompletableFuture<Reply> delete(String lease, Map<String, Object> preconditions) {
    Map<String, Object> options =
        Map.of("apiVersion", "v1", "kind", "DeleteOptions", "preconditions", preconditions);
    return send("DELETE", "/" + lease, "json", Optional.of(options));
  }

  /** Follows a Lease; see {@link WatchEvents}. */
  WatchEvents watch(
      String lease,
      long version,
      Duration atMost,
      Consumer<Map<String, Object>> onEvent,
      Runnable onEnd) {
    String query =
        "?watch=1&fieldSelector=metadata.name%3D"
            + lease
            + "&resourceVersion="
            + version
            + "&timeoutSeconds="
            + atMost.toSeconds();
    WatchEvents events = new WatchEvents(onEvent, onEnd);
    withFiles(
        () ->
            events.startedBy(
                clients
                    .current()
                    .sendAsync(request(query).build(), BodyHandlers.fromLineSubscriber(events))),
        events::onError);
    return events;
  }

  /** Not on the caller's thread, which must not wait: the token and the authorities are files. */
  private void withFiles(Runnable send, Consumer<StoreException> failed) {
    settings
        .executor()
        .execute(
            () -> {
              try {
                send.run();
              } catch (StoreException e) {
                failed.accept(e);
              }
            });
  }

  private HttpRequest.Builder request(String path) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(
                URI.create(
                    settings.server()
                        + "/apis/coordination.k8s.io/v1/namespaces/"
                        + settings.namespace()
                        + "/leases"
                        + path))
            .header("Accept", "application/json");
    String token = token();
    return token.isEmpty() ? request : request.header("Authorization", "Bearer " + token);
  }

  private String token() {
    try {
      return settings.token().get();
    } catch (RuntimeException e) {
      throw new StoreException(Outcome.NOT_DONE, "the token cannot be read: " + e.getMessage(), e);
    }
  }

  private CompletableFuture<Reply> send(
      String method, String path, String type, Optional<Object> body) {
    String what =
        method
            + " leases"
            + path.replaceFirst("\\?.*", "")
            + " in namespace "
            + settings.namespace();
    Call call = new Call(what, method.equals("GET"));
    CompletableFuture<Reply> answer = call.answer;
    withFiles(
        () ->
            call.send(
                request(path)
                    .header("Content-Type", "application/" + type)
                    .method(
                        method,
                        body.map(Json::write)
                            .map(BodyPublishers::ofString)
                            .orElse(BodyPublishers.noBody()))
                    .build()),
        answer::completeExceptionally);
    return timeouts
        .limit(answer)
        .exceptionally(
            error -> {
              throw ErrorMapper.lost(call.what, call.isRead, error);
            });
  }

  /** A request, which is sent again if the server was too busy to begin with it. */
  private final class Call {
    private final String what;
    private final boolean isRead;
    private final long begunNanos = System.nanoTime();
    private final CompletableFuture<Reply> answer = new CompletableFuture<>();

    Call(String what, boolean isRead) {
      this.what = what;
      this.isRead = isRead;
    }

    void send(HttpRequest request) {
      CompletableFuture<HttpResponse<String>> sent =
          clients.current().sendAsync(request, BodyHandlers.ofString());
      answer.whenComplete(
          (done, error) -> {
            if (error instanceof TimeoutException) {
              // Closes the connection, which may be dead without telling so.
              sent.cancel(true);
            }
          });
      sent.whenComplete(
          (response, error) -> {
            if (error != null) {
              answer.completeExceptionally(error);
            } else {
              received(request, response);
            }
          });
    }

    private void received(HttpRequest request, HttpResponse<String> response) {
      noteTime(response);
      Optional<Duration> pause = pause(response);
      if (pause.isPresent()) {
        CompletableFuture.delayedExecutor(
                pause.get().toMillis(), TimeUnit.MILLISECONDS, settings.executor())
            .execute(() -> sendAgain(request));
        return;
      }
      try {
        answer.complete(
            ErrorMapper.answer(what, isRead, response.statusCode(), body(response.body())));
      } catch (StoreException e) {
        answer.completeExceptionally(e);
      }
    }

    private void sendAgain(HttpRequest request) {
      try {
        send(request);
      } catch (StoreException e) {
        answer.completeExceptionally(e);
      }
    }

    /** What a busy server asks for, if that leaves time for the answer. */
    private Optional<Duration> pause(HttpResponse<String> response) {
      if (response.statusCode() != ErrorMapper.TOO_MANY_REQUESTS) {
        return Optional.empty();
      }
      Duration left = timeout.minusNanos(System.nanoTime() - begunNanos).dividedBy(2);
      return response
          .headers()
          .firstValue("Retry-After")
          .filter(seconds -> seconds.matches("\\d{1,4}"))
          .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)))
          .filter(asked -> asked.compareTo(left) < 0);
    }
  }

  private static Map<String, Object> body(String text) {
    try {
      return Json.parse(text);
    } catch (IllegalArgumentException e) {
      // From something in between: its status says what is known.
      return Map.of();
    }
  }

  private void noteTime(HttpResponse<?> response) {
    try {
      response
          .headers()
          .firstValue("Date")
          .map(date -> ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME))
          .ifPresent(
              date -> micros.accumulateAndGet(date.toEpochSecond() * MICROS_PER_SECOND, Math::max));
    } catch (DateTimeException e) {
      // Another answer has it.
    }
  }
}

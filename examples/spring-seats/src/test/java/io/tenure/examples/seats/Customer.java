package io.tenure.examples.seats;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

/// A caller of the application.
record Customer(String name) {
  static final Customer ANN = new Customer("ann");
  static final Customer BOB = new Customer("bob");
  static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /// Returns the argument with which a replica knows this customer.
  String setting() {
    return "--seats.tokens.%1$s=token-of-%1$s".formatted(name);
  }

  HttpResponse<String> book(int port, Order order) throws IOException, InterruptedException {
    return send(request(port, json(order)));
  }

  HttpRequest.Builder request(int port, String body) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/bookings"))
        .header("Authorization", "Bearer token-of-" + name)
        .header("Content-Type", "application/json")
        .timeout(Duration.ofMinutes(5))
        .POST(BodyPublishers.ofString(body));
  }

  static HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return HTTP.send(request.build(), BodyHandlers.ofString());
  }

  static String json(Order order) {
    return "{\"event\":%d,\"key\":\"%s\"}".formatted(order.event(), order.key());
  }

  static String json(Ticket ticket) {
    return "{\"event\":%d,\"seat\":%d,\"repeated\":%b}"
        .formatted(ticket.event(), ticket.seat(), ticket.repeated());
  }
}

package io.tenure.examples.seats;

import static io.tenure.examples.seats.Customer.ANN;
import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.examples.seats.Fleet.Replica;
import io.tenure.testkit.Eventually;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/// A load balancer with its liveness probes, and customers who repeat each order until they have a
/// ticket.
final class Traffic implements AutoCloseable {
  /// With this number, each of four or six shards has an event.
  static final int EVENTS = 17;

  private static final int CUSTOMERS = 8;
  private static final int MAX_ORDERS = 200_000;
  private static final Duration BETWEEN_REQUESTS = Duration.ofMillis(300);
  private static final Duration BETWEEN_PROBES = Duration.ofSeconds(1);

  /// The body of the answer that has acknowledged an order, and how many requests that took.
  record Receipt(String ticket, int requests) {}

  private interface Action {
    void run() throws InterruptedException;
  }

  final Map<Order, Receipt> receipts = new ConcurrentHashMap<>();
  final Queue<String> failedRequests = new ConcurrentLinkedQueue<>();
  final Set<String> probeAnswers = ConcurrentHashMap.newKeySet();

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> loops = new ArrayList<>();
  private final AtomicInteger orders = new AtomicInteger();
  private final Object probing = new Object();
  private volatile boolean isOpen = true;

  // The monitor guards these three.
  private final List<Replica> inService = new ArrayList<>();
  private final List<Replica> targetsOfRunningRequests = new ArrayList<>();
  private int turn;

  Traffic(List<Replica> replicas) {
    replicas.forEach(this::add);
    for (int i = 0; i < CUSTOMERS; i++) {
      repeat(BETWEEN_REQUESTS, this::orderNext);
    }
    repeat(BETWEEN_PROBES, this::probeAll);
  }

  synchronized void add(Replica replica) {
    inService.add(replica);
  }

  /// Sends a replica no further request or probe. This waits for a running probe, but for no order.
  void remove(Replica replica) {
    synchronized (probing) {
      synchronized (this) {
        inService.remove(replica);
      }
    }
  }

  /// Removes a replica, and waits for the requests that were sent to it, as a `preStop` hook does.
  /// The other replicas still forward to it.
  void drain(Replica replica) {
    remove(replica);
    eventually(Fleet.BOUND, () -> assertThat(hasRunningRequest(replica)).isFalse());
  }

  synchronized List<Replica> inService() {
    return List.copyOf(inService);
  }

  private synchronized boolean hasRunningRequest(Replica replica) {
    return targetsOfRunningRequests.contains(replica);
  }

  private void repeat(Duration pause, Action action) {
    Callable<?> loop =
        () -> {
          while (isOpen && orders.get() < MAX_ORDERS) {
            action.run();
            Thread.sleep(pause);
          }
          return null;
        };
    loops.add(threads.submit(loop));
  }

  private void orderNext() throws InterruptedException {
    int number = orders.incrementAndGet();
    order(new Order(1 + number % EVENTS, "order-" + number));
  }

  /// Repeats an order until it is acknowledged.
  Receipt order(Order order) throws InterruptedException {
    long startNanos = System.nanoTime();
    for (int requests = 1; System.nanoTime() - startNanos < Fleet.BOUND.toNanos(); requests++) {
      Optional<String> ticket = send(order);
      if (ticket.isPresent()) {
        var receipt = new Receipt(ticket.get(), requests);
        receipts.put(order, receipt);
        return receipt;
      }
      Thread.sleep(BETWEEN_REQUESTS);
    }
    throw new AssertionError(order + " gets no ticket: " + failedRequests);
  }

  private Optional<String> send(Order order) throws InterruptedException {
    Replica replica = beginRequest();
    try {
      HttpResponse<String> answer = ANN.book(replica.port(), order);
      if (answer.statusCode() == 200) {
        return Optional.of(answer.body());
      }
      failedRequests.add("%d from %s for %s".formatted(answer.statusCode(), replica.name(), order));
    } catch (IOException e) {
      failedRequests.add("%s from %s for %s".formatted(e, replica.name(), order));
    } finally {
      endRequest(replica);
    }
    return Optional.empty();
  }

  /// A replica gets five requests in a row, because turns of one would tie it to some of the
  /// events.
  private synchronized Replica beginRequest() {
    Replica replica = inService.get(turn++ / 5 % inService.size());
    targetsOfRunningRequests.add(replica);
    return replica;
  }

  private synchronized void endRequest(Replica replica) {
    targetsOfRunningRequests.remove(replica);
  }

  private void probeAll() throws InterruptedException {
    synchronized (probing) {
      for (Replica replica : inService()) {
        URI liveness =
            URI.create("http://127.0.0.1:" + replica.port() + "/actuator/health/liveness");
        try {
          var request = HttpRequest.newBuilder(liveness).timeout(Eventually.BOUND);
          probeAnswers.add(String.valueOf(Customer.send(request).statusCode()));
        } catch (IOException e) {
          probeAnswers.add(e + " from " + replica.name());
        }
      }
    }
  }

  /// Lets the customers finish their orders.
  void finish() throws InterruptedException, ExecutionException {
    isOpen = false;
    for (Future<?> loop : loops) {
      loop.get();
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}

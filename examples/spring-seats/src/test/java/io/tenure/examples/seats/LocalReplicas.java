package io.tenure.examples.seats;

import io.tenure.CoordinationClient;
import io.tenure.inmemory.InMemoryBackend;
import io.tenure.spi.Backend;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/// Replicas in this JVM, which share a memory store and an H2 database.
final class LocalReplicas implements AutoCloseable {
  private final Backend store = InMemoryBackend.create();
  private final String database = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
  private final Deque<Runnable> closers = new ArrayDeque<>();

  record Replica(ConfigurableApplicationContext context, int port) {}

  Replica start(Class<?> application, String... settings) {
    List<String> arguments = new ArrayList<>(List.of(settings));
    arguments.addAll(
        List.of(
            "--server.address=127.0.0.1",
            "--server.port=0",
            "--spring.datasource.url=" + database,
            "--tenure.lease-ttl=5m",
            Customer.ANN.setting()));
    var replica = new SpringApplication(application);
    replica.addInitializers(context -> context.getBeanFactory().registerSingleton("store", store));
    ConfigurableApplicationContext context = replica.run(arguments.toArray(String[]::new));
    closers.push(context::close);
    return new Replica(
        context, context.getEnvironment().getRequiredProperty("local.server.port", Integer.class));
  }

  /// Returns a further client in the replicas' namespace.
  CoordinationClient client() {
    CoordinationClient client =
        CoordinationClient.builder(store)
            .namespace("seats")
            .leaseTtl(Duration.ofMinutes(5))
            .build();
    closers.push(client::close);
    return client;
  }

  @Override
  public void close() {
    closers.forEach(Runnable::run);
  }
}

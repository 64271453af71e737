package io.tenure.internal.spring.job;

import static io.tenure.internal.testkit.Logs.logOf;
import static io.tenure.testkit.Eventually.answer;
import static io.tenure.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.inmemory.InMemoryBackend;
import io.tenure.internal.queue.InternalClient;
import io.tenure.spi.Scheduler;
import io.tenure.spring.LeaderOnly;
import io.tenure.spring.TenureAutoConfiguration;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.Lifecycle;

/// A leader-only bean stays in `start()`.
class HungStartTest {
  private final Consumer bean = new Consumer();
  private final Timers timers = new Timers();
  private final CoordinationClient client =
      CoordinationClient.builder(InMemoryBackend.create())
          .leaseTtl(Duration.ofDays(1))
          .scheduler(timers)
          .build();

  /// Leaves the timer of ten minutes to the test.
  private static final class Timers implements Scheduler {
    final CompletableFuture<Runnable> afterTenMinutes = new CompletableFuture<>();
    private final Scheduler real = Scheduler.create("timers");

    @Override
    public Cancellable schedule(Runnable task, long delayNanos) {
      if (delayNanos == Duration.ofMinutes(10).toNanos()) {
        afterTenMinutes.complete(task);
      }
      return real.schedule(task, delayNanos);
    }

    @Override
    public boolean await(CompletableFuture<?> future, long boundNanos) throws InterruptedException {
      return real.await(future, boundNanos);
    }

    @Override
    public double random() {
      return real.random();
    }

    @Override
    public void close() {
      real.close();
    }
  }

  @LeaderOnly(name = "orders")
  static class Consumer implements Lifecycle {
    final CompletableFuture<Boolean> called = new CompletableFuture<>();
    final CompletableFuture<Boolean> broker = new CompletableFuture<>();
    volatile boolean running;

    @Override
    public void start() {
      called.complete(true);
      running = answer(broker);
    }

    @Override
    public void stop() {
      running = false;
    }

    @Override
    public boolean isRunning() {
      return running;
    }
  }

  @Test
  void itImpairsTheClientUntilItReturnsAndKeepsItsTerm() {
    InternalClient health = (InternalClient) client;
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(TenureAutoConfiguration.class))
        .withBean(CoordinationClient.class, () -> client)
        .withBean("consumer", Consumer.class, () -> bean)
        .run(_ -> {
          answer(bean.called);
          String log =
              logOf(() -> {
                answer(timers.afterTenMinutes).run();
                eventually(() -> assertThat(health.isImpaired()).isTrue());
                // This call returns after the lane has finished the report.
                assertThat(client.latches().getFirst().standing()).isNotNull();
              });
          assertThat(log).contains("'consumer' has been in start()", "Consumer.start(");

          bean.broker.complete(true);

          eventually(() -> assertThat(bean.running).isTrue());
          eventually(() -> assertThat(health.isImpaired()).isFalse());
          assertThat(health.isLeading("orders")).isTrue();
        });
  }
}

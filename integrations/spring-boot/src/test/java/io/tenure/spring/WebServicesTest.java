package io.tenure.spring;

import static io.tenure.testkit.Eventually.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.Candidate;
import io.tenure.CoordinationClient;
import io.tenure.LeaderLatch;
import io.tenure.LeaderService;
import io.tenure.ShardedService;
import io.tenure.inmemory.InMemoryBackend;
import io.tenure.internal.spring.KnownBeans;
import io.tenure.spi.Backend;
import java.net.InetAddress;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

/// When the services of [WebServices] take part, and at which address. A bean imitates the server.
class WebServicesTest {
  private static final Duration LONG = Duration.ofMinutes(10);

  private final InMemoryBackend store = InMemoryBackend.create();
  private final CoordinationClient observer = CoordinationClient.create(store);
  private final ApplicationContextRunner starter =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(TenureAutoConfiguration.class))
          .withPropertyValues("tenure.lease-ttl=10m")
          .withBean(Backend.class, () -> store, bean -> bean.setDestroyMethodName(""));

  /// A service with this number of shards, or 0 for one leader, whose calls say where they go.
  private record Seats(Callable<String> call) {
    static Seats of(ApplicationContext context, int shards) {
      WebServices web = context.getBean(WebServices.class);
      LeaderLatch latch = context.getBean(CoordinationClient.class).leaderLatch("seats");
      if (shards == 0) {
        LeaderService<String> service = web.serve(latch, LONG, _ -> "here");
        return new Seats(() -> service.route(LONG, (_, state) -> state, url -> url));
      }
      ShardedService<String> service = web.serve(latch, shards, LONG, (_, _) -> "here");
      return new Seats(() -> service.route("key", LONG, (_, state) -> state, url -> url));
    }

    String ask() {
      try {
        return call.call();
      } catch (Exception e) {
        throw new AssertionError(e);
      }
    }
  }

  private record WebServer(Runnable beforeItListens) implements SmartLifecycle {
    @Override
    public int getPhase() {
      return DEFAULT_PHASE - 2_048;
    }

    @Override
    public void start() {
      beforeItListens.run();
    }

    @Override
    public void stop() {}

    @Override
    public boolean isRunning() {
      return false;
    }
  }

  @AfterEach
  void closeObserver() {
    observer.close();
  }

  private ApplicationContextRunner application(int shards, Consumer<ApplicationContext> early) {
    return starter.withInitializer(context -> {
      var beans = (AnnotationConfigApplicationContext) context;
      beans.registerBean(Seats.class, () -> Seats.of(context, shards));
      beans.registerBean(WebServer.class, () -> new WebServer(() -> early.accept(context)));
    });
  }

  private ApplicationContextRunner application(String... properties) {
    return application(0, _ -> {}).withPropertyValues(properties);
  }

  private List<Candidate> queue() {
    try {
      return observer.election("seats").queue();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private String publishedAddress() {
    until("it has an address", () -> queue().stream().anyMatch(WebServicesTest::hasAddress));
    return queue().getFirst().metadata().get("address");
  }

  private static boolean hasAddress(Candidate candidate) {
    return candidate.metadata().containsKey("address");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void aServiceEntersItsElectionWhenTheServerListens(int shards) {
    application(
            shards,
            context -> {
              CoordinationClient client = context.getBean(CoordinationClient.class);
              assertThat(client.latches())
                  .extracting(latch -> latch.standing().toString())
                  .anyMatch(standing -> standing.contains("its web server does not listen"));
              assertThat(queue()).isEmpty();
            })
        .withPropertyValues("local.server.port=8080", "server.address=127.0.0.1")
        .run(context -> {
          assertThat(context).hasNotFailed();
          assertThat(publishedAddress()).isEqualTo("http://127.0.0.1:8080");
          assertThat(context.getBean(Seats.class).ask()).isEqualTo("here");
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void anEarlierCallIsServedAndTheAddressFollows(int shards) {
    application(shards, context -> assertThat(context.getBean(Seats.class).ask()).isEqualTo("here"))
        .withPropertyValues("tenure.own-url=http://one")
        .run(context -> {
          assertThat(context).hasNotFailed();
          assertThat(publishedAddress()).isEqualTo("http://one");
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void aServiceLeavesWhileItsContextIsPaused(int shards) {
    application(shards, _ -> {})
        .run(context -> {
          assertThat(context.getBean(Seats.class).ask()).isEqualTo("here");
          context.stop();
          until("it has left", () -> queue().isEmpty());
          context.start();

          until("it is back", () -> !queue().isEmpty());
          assertThat(context.getBean(Seats.class).ask()).isEqualTo("here");
        });
  }

  @Configuration(proxyBeanMethods = false)
  static class WithService {
    @Bean
    LeaderService<String> seats(WebServices web, CoordinationClient client) {
      return web.serve(client.leaderLatch("seats"), LONG, _ -> "here");
    }
  }

  @Test
  void lazyInitializationDoesNotKeepAServiceOut() {
    starter
        .withUserConfiguration(WithService.class)
        .withPropertyValues("tenure.own-url=http://one")
        .withInitializer(context ->
            context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
        .run(context -> {
          assertThat(context.getBeanFactory().containsSingleton("seats")).isTrue();
          assertThat(publishedAddress()).isEqualTo("http://one");
        });
  }

  @ContextConfiguration(classes = WithService.class)
  @ImportAutoConfiguration(TenureAutoConfiguration.class)
  @TestPropertySource(properties = {"tenure.store=memory:", "tenure.lease-ttl=10m"})
  static class UsersTest {}

  @Test
  void theServiceOfACachedContextLeavesBetweenItsTestClasses() throws Exception {
    TestContextManager tests = new TestContextManager(UsersTest.class);
    tests.prepareTestInstance(new UsersTest());
    List<LeaderLatch> latches =
        tests.getTestContext().getApplicationContext().getBean(CoordinationClient.class).latches();
    try {
      until("it leads", () -> latches.getFirst().isLeader());
      tests.afterTestClass();
      until("it has left", () -> !latches.getFirst().isLeader());

      tests.prepareTestInstance(new UsersTest());
      assertThat(latches.getFirst().await(LONG)).isPresent();
    } finally {
      tests.getTestContext().markApplicationContextDirty(null);
    }
  }

  @Test
  void aLaterServiceEntersAtOnce() {
    starter
        .withPropertyValues("tenure.own-url=http://one")
        .run(context -> {
          Seats.of(context, 0);

          assertThat(publishedAddress()).isEqualTo("http://one");
        });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "tenure.own-url= https://pod_1.seats:8443/ | https://pod_1.seats:8443",
        "tenure.own-url= | http://127.0.0.1:8080",
        "server.ssl.bundle=web | https://127.0.0.1:8080",
        "server.ssl.enabled=false | http://127.0.0.1:8080",
        "server.address=::1 | http://[0:0:0:0:0:0:0:1]:8080"
      })
  void theAddressIsThePropertyOrElseThatOfTheServer(String property, String address) {
    application("local.server.port=8080", "server.address=127.0.0.1", property)
        .run(_ -> assertThat(publishedAddress()).isEqualTo(address));
  }

  @ParameterizedTest
  @ValueSource(strings = {"server.port=8080", "server.address=0.0.0.0"})
  void aServerOnAllInterfacesHasTheAddressOfItsHost(String property) {
    application("local.server.port=8080", property)
        .run(_ ->
            assertThat(InetAddress.getByName(URI.create(publishedAddress()).getHost()))
                .isEqualTo(InetAddress.getLocalHost()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.5:8080", "pod-1:8080", "\"http://pod-1\"", "/seats"})
  void aPropertyThatIsNoUrlFailsTheStart(String value) {
    application("tenure.own-url=" + value)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("set tenure.own-url")
                .hasStackTraceContaining(value));
  }

  @Test
  void onlyAnApplicationWithAServiceNeedsAServerOrTheProperty() {
    application()
        .withBean(KnownBeans.STARTED_BY_BOOT, Object.class, Object::new)
        .run(context ->
            assertThat(context).getFailure().hasStackTraceContaining("no embedded web server"));
    starter
        .withBean(KnownBeans.STARTED_BY_BOOT, Object.class, Object::new)
        .run(context -> assertThat(context).hasNotFailed());
  }

  /// While Tomcat creates a filter, a context without a loader of its own returns Tomcat's.
  @Test
  void theClientsThreadsGetTheClassLoaderOfTheBeans() throws Exception {
    try (var ofTomcat = new URLClassLoader(new URL[0], getClass().getClassLoader())) {
      new ApplicationContextRunner(() ->
          new AnnotationConfigApplicationContext() {
            @Override
            public ClassLoader getClassLoader() {
              return getBeanFactory().isConfigurationFrozen() ? ofTomcat : super.getClassLoader();
            }
          })
          .withConfiguration(AutoConfigurations.of(TenureAutoConfiguration.class))
          .withPropertyValues("tenure.store=memory:", "tenure.lease-ttl=10m")
          .run(context -> {
            CompletableFuture<ClassLoader> seen = new CompletableFuture<>();
            LeaderLatch latch = context.getBean(CoordinationClient.class).leaderLatch("seats");
            context
                .getBean(WebServices.class)
                .serve(
                    latch,
                    LONG,
                    _ -> seen.complete(Thread.currentThread().getContextClassLoader()));

            assertThat(seen.get()).isSameAs(context.getBeanFactory().getBeanClassLoader());
          });
    }
  }
}

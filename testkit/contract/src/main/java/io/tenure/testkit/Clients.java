package io.tenure.testkit;

import io.tenure.ClientBuilder;
import io.tenure.CoordinationClient;
import io.tenure.CoordinationEvent;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Creates the clients of one test, each with faults, a link and a recorder, and closes them all.
 */
public final class Clients implements AutoCloseable {
  private final BackendFixture fixture;
  private final String namespace;
  private final List<TestClient> members = new CopyOnWriteArrayList<>();

  /**
   * Creates the factory.
   *
   * @param fixture the store
   * @param namespace the clients' namespace
   */
  public Clients(BackendFixture fixture, String namespace) {
    this.fixture = fixture;
    this.namespace = namespace;
  }

  /**
   * Creates a client with the store's default TTL, which does not expire during a test.
   *
   * @param candidate its id
   * @return the client
   */
  public TestClient join(String candidate) {
    return join(candidate, settings -> {});
  }

  /**
   * Creates a client with the store's default TTL and its own settings.
   *
   * @param candidate its id
   * @param settings changes any setting
   * @return the client
   */
  public TestClient join(String candidate, Consumer<ClientBuilder> settings) {
    Link link = fixture.newLink();
    FaultyBackend faults = FaultyBackend.around(link.backend());
    Recorder<CoordinationEvent> events = new Recorder<>();
    ClientBuilder builder =
        CoordinationClient.builder(faults)
            .namespace(namespace)
            .candidate(candidate)
            // The default is a part of the TTL, for which some tests would wait.
            .safetyMargin(fixture.safetyMargin())
            .onEvent(events);
    settings.accept(builder);
    TestClient member = new TestClient(builder.build(), faults, link, events);
    members.add(member);
    return member;
  }

  /**
   * Creates a client with the store's default TTL that renews its session often, so that it soon
   * detects external changes.
   *
   * @param candidate its id
   * @return the client
   */
  public TestClient joinWithFrequentRenewals(String candidate) {
    return joinWithFrequentRenewals(candidate, settings -> {});
  }

  TestClient joinWithFrequentRenewals(String candidate, Consumer<ClientBuilder> settings) {
    return join(candidate, builder -> settings.accept(builder.renewEvery(fixture.renewEvery())));
  }

  /**
   * Creates a client with the fixture's short TTL, for a test that waits for its expiry.
   *
   * @param candidate its id
   * @return the client
   */
  public TestClient joinShortLived(String candidate) {
    return joinShortLived(candidate, settings -> {});
  }

  /**
   * Creates a client with the fixture's short TTL and its own settings.
   *
   * @param candidate its id
   * @param settings changes any setting
   * @return the client
   */
  public TestClient joinShortLived(String candidate, Consumer<ClientBuilder> settings) {
    return join(
        candidate,
        builder -> {
          builder.leaseTtl(fixture.ttl()).renewEvery(fixture.renewEvery());
          settings.accept(builder);
        });
  }

  /** Restores every connection and closes all clients concurrently. Idempotent. */
  @Override
  public void close() {
    List<Caller<TestClient>> closing =
        members.stream().map(member -> Caller.start(() -> close(member))).toList();
    members.clear();
    closing.forEach(caller -> Eventually.answer(caller.result()));
  }

  private static TestClient close(TestClient member) {
    member.close();
    return member;
  }
}

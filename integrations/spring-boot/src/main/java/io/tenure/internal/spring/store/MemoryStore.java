package io.tenure.internal.spring.store;

import io.tenure.inmemory.InMemoryBackend;
import io.tenure.inmemory.InMemoryStore;
import io.tenure.inmemory.model.RevisionClock;
import io.tenure.internal.spring.KnownBeans;
import io.tenure.spi.Backend;
import io.tenure.spi.Scheduler;
import java.time.Clock;
import java.util.Optional;
import org.springframework.context.ApplicationContext;

/** Fits {@code tenure.store=memory:} to the application's other stores, without asking them. */
public final class MemoryStore {
  public static final String ADVICE =
      "for a single process set tenure.store=memory: in a profile that production does not use";

  private final ApplicationContext context;
  private final DatabaseUrls databases;

  public MemoryStore(ApplicationContext context) {
    this.context = context;
    this.databases = new DatabaseUrls(context);
  }

  /**
   * The guard's table in an embedded database remembers the tokens of the last start, so the tokens
   * follow the clock there. They stay small if they might reach a database that others share. A
   * database in memory forgets them, and tests imitate a successor there by raising a token a
   * little.
   */
  public Backend backend() {
    return databases.areEmbeddedAndPersistent() && !hasMongo()
        ? InMemoryBackend.on(
            InMemoryStore.create(
                new RevisionClock(Clock.systemUTC()), Scheduler.create("tenure-memory-store")))
        : InMemoryBackend.create();
  }

  /** Returns a warning if the application is no test, and has a store that replicas can share. */
  public Optional<String> warning() {
    return sharedStore()
        .filter(any -> !context.containsBean(TestStores.MARKER))
        .map(
            "tenure.store is memory:, so every replica leads and gets every lock, although the application's %s could keep the leases: move the setting to a profile that production does not use, or set tenure.single-process=true if there is never a second replica"
                ::formatted);
  }

  private Optional<String> sharedStore() {
    if (databases.includeStore()) {
      return Optional.of("database");
    }
    if (RedisDetails.isConfigured(context)) {
      return Optional.of("Redis");
    }
    return hasMongo() ? Optional.of("MongoDB") : Optional.empty();
  }

  private boolean hasMongo() {
    return StoreProperties.mongo(context).isAnySet(context) || KnownBeans.includeMongo(context);
  }
}

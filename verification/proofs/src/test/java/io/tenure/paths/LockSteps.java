package io.tenure.paths;

import io.tenure.CoordinationClient;
import io.tenure.DistributedLock;
import io.tenure.Lease;
import io.tenure.inmemory.InMemoryBackend;
import io.tenure.inmemory.InMemoryStore;
import java.time.Duration;

/** One lock without contention: acquired and released. Each method begins a step. */
final class LockSteps {
  static final String OTHER = "other";

  /** The debugger starts to record when this class is loaded, because recording is slow. */
  static final class Recording {
    private Recording() {}

    private static void begin() {}
  }

  private LockSteps() {}

  /** Runs every step once. */
  public static void main(String[] arguments) throws InterruptedException {
    InMemoryStore store = InMemoryStore.create();
    // No heartbeat comes in between.
    try (CoordinationClient client =
        CoordinationClient.builder(InMemoryBackend.on(store))
            .leaseTtl(Duration.ofHours(1))
            .build()) {
      DistributedLock lock = client.lock("reports");
      // Opens the session.
      lock.acquire().close();

      Recording.begin();
      acquire();
      Lease lease = lock.acquire();
      release();
      lease.close();
      other();
    }
  }

  private static void acquire() {}

  private static void release() {}

  private static void other() {}
}

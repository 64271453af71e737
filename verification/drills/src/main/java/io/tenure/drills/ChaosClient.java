package io.tenure.drills;

import io.tenure.testkit.chaos.Workload;
import java.util.List;

/** A client process of {@link Chaos}. */
public final class ChaosClient {
  private ChaosClient() {}

  /**
   * Runs the client. The first argument is the store's URI, and the other arguments go to {@link
   * Workload#run}.
   */
  public static void main(String... args) throws Exception {
    List<String> arguments = List.of(args);
    Workload.run(Stores.connect(arguments.get(0)), arguments.subList(1, arguments.size()));
  }
}

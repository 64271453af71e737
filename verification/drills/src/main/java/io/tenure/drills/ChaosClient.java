package io.tenure.drills;

import io.tenure.testkit.chaos.Workload;
import java.util.List;

/** A client process of {@link Chaos}. */
public final class ChaosClient {
  private ChaosClient() {}

  /** The arguments are the URI of the store, and those of {@link Workload#run}. */
  public static void main(String... args) throws Exception {
    List<String> arguments = List.of(args);
    Workload.run(Stores.connect(arguments.get(0)), arguments.subList(1, arguments.size()));
  }
}

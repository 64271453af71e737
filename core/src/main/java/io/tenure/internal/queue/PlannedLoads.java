package io.tenure.internal.queue;

import java.util.HashMap;
import java.util.Map;

/**
 * How many shards this client has planned for each candidate, in all the tasks whose plan it makes.
 * Belongs to the lane.
 */
public final class PlannedLoads {
  private final Map<Object, Map<String, Integer>> byTask = new HashMap<>();

  /** Replaces the plan of a task: the number of shards of each candidate. */
  public void put(Object task, Map<String, Integer> shards) {
    byTask.put(task, shards);
  }

  public void remove(Object task) {
    byTask.remove(task);
  }

  /** Returns the number of a candidate's shards in all tasks. */
  public int of(String candidate) {
    return byTask.values().stream().mapToInt(plan -> plan.getOrDefault(candidate, 0)).sum();
  }
}

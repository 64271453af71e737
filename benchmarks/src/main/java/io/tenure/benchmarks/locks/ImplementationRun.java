package io.tenure.benchmarks.locks;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** One lock implementation in one scenario. Its clients stay open between rounds. */
final class ImplementationRun implements AutoCloseable {
  private static final OperatingSystemMXBean MACHINE =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  private final Scenario scenario;
  private final List<Locker> clients = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  /**
   * A local lock that makes contending threads take turns. It is present only for the baseline, a
   * plain create and delete, which has no mutual exclusion of its own.
   */
  private final Optional<Lock> turns;

  ImplementationRun(Scenario scenario, LockImplementation implementation) throws Exception {
    this.scenario = scenario;
    this.turns =
        scenario.contended && implementation.isLimit()
            ? Optional.of(new ReentrantLock(true))
            : Optional.empty();
    for (int i = 0; i < scenario.clients; i++) {
      clients.add(implementation.connect().call());
    }
  }

  /** Runs cycles for a time, and returns the results. */
  Figures run(long nanos, ServerCounts server) throws Exception {
    return run(nanos, 1, server);
  }

  /** Runs at least a number of cycles, however long they take, and returns the results. */
  Figures runCycles(int cycles, ServerCounts server) throws Exception {
    int callers = scenario.clients * scenario.threadsPerClient;
    return run(0, (cycles + callers - 1) / callers, server);
  }

  private Figures run(long nanos, int minCyclesPerThread, ServerCounts server) throws Exception {
    ServerCounts.Counts before = server.read();
    long cpuNanos = MACHINE.getProcessCpuTime();
    long begunNanos = System.nanoTime();
    List<Future<Integer>> running = new ArrayList<>();
    for (int client = 0; client < scenario.clients; client++) {
      for (int thread = 0; thread < scenario.threadsPerClient; thread++) {
        Locker locker = clients.get(client);
        String name = scenario.nameFor(thread);
        running.add(
            threads.submit(() -> cycle(locker, name, minCyclesPerThread, begunNanos + nanos)));
      }
    }
    int cycles = 0;
    for (Future<Integer> thread : running) {
      cycles += thread.get();
    }
    long tookNanos = System.nanoTime() - begunNanos;
    long usedNanos = MACHINE.getProcessCpuTime() - cpuNanos;
    ServerCounts.Counts after = server.read();
    return new Figures(
        cycles * 1e9 / tookNanos,
        usedNanos / 1e3 / cycles,
        (double) (after.requests() - before.requests()) / cycles,
        (double) (after.writes() - before.writes()) / cycles);
  }

  private int cycle(Locker locker, String name, int minCycles, long untilNanos) throws Exception {
    int cycles = 0;
    do {
      turns.ifPresent(Lock::lock);
      try {
        locker.cycle(name);
      } finally {
        turns.ifPresent(Lock::unlock);
      }
      cycles++;
    } while (cycles < minCycles || System.nanoTime() - untilNanos < 0);
    return cycles;
  }

  @Override
  public void close() throws Exception {
    threads.shutdown();
    for (Locker client : clients) {
      client.close();
    }
  }
}

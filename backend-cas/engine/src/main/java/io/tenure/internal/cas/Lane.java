package io.tenure.internal.cas;

import io.tenure.cas.CasBackend;
import io.tenure.spi.ClientLog;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs tasks one at a time and in order, on the threads that submit them. A task that is submitted
 * while another task runs is left to the thread that is already at work.
 */
final class Lane implements Executor {
  private static final ClientLog log = ClientLog.of(CasBackend.class);

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger unfinished = new AtomicInteger();

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    if (unfinished.getAndIncrement() > 0) {
      return;
    }
    do {
      try {
        tasks.remove().run();
      } catch (RuntimeException | Error e) {
        log.error("an internal task failed; this is a defect of the library", e);
      }
    } while (unfinished.decrementAndGet() > 0);
  }
}

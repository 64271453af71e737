package io.tenure.internal.cas;

import io.tenure.cas.CasBackend;
import io.tenure.spi.ClientLog;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An executor that runs tasks one at a time and in order, and has no thread of its own. The thread
 * that submits a task runs it, unless another thread is already running tasks. In that case the
 * call returns at once, and that other thread runs the new task too.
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

package io.tenure.testkit.sim;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A thread of a simulated process, for code that blocks. It runs only while the simulation waits
 * for it, so that only one of them runs at any time.
 */
class SimulatedThread extends Thread {
  /** Ends a thread whose process has crashed, or whose simulation has ended. */
  private static final class Ended extends Error {
    private static final long serialVersionUID = 1L;

    Ended() {
      super("the simulated process has ended", null, false, false);
    }
  }

  /** Code of the JDK, the core and the simulation. */
  private static final Pattern OTHERS =
      Pattern.compile(
          "(java|jdk)\\..*|io\\.tenure\\.([A-Z]|testkit\\.sim\\.(Sim|Repl|Work|Proc)).*");

  private final Replica replica;
  private final EventLoop eventLoop;
  private final Semaphore turn = new Semaphore(0);
  private final Semaphore back = new Semaphore(0);
  private boolean begun;
  private boolean waking;
  private boolean ending;
  private volatile boolean over;

  SimulatedThread(Replica replica, EventLoop eventLoop, Runnable work) {
    super(work, "simulated-" + replica.name());
    this.replica = replica;
    this.eventLoop = eventLoop;
    setDaemon(true);
    setUncaughtExceptionHandler((thread, error) -> failed(error));
  }

  private void failed(Throwable error) {
    if (!(error instanceof Ended)) {
      replica.threadFailed(error);
    }
  }

  /** The simulated thread that runs this code, if any. */
  static @Nullable SimulatedThread current() {
    return Thread.currentThread() instanceof SimulatedThread simulated ? simulated : null;
  }

  /* Not synchronized, since only one thread runs at a time. */
  @Override
  @SuppressWarnings("UnsynchronizedOverridesSynchronized")
  public void start() {
    replica.threads().running().add(this);
    eventLoop.after(
        0,
        replica,
        () -> {
          begun = true;
          super.start();
          back.acquireUninterruptibly();
        });
  }

  @Override
  public void run() {
    try {
      super.run();
    } catch (Throwable e) {
      failed(e);
    } finally {
      over = true;
      replica.threads().running().remove(this);
      returned();
      back.release();
    }
  }

  /** Called in the last step, after its code has returned. */
  void returned() {}

  @Override
  public void interrupt() {
    super.interrupt();
    if (Thread.currentThread() != this) {
      wake(0);
    }
  }

  /** Waits until the future is done, in simulated time. */
  void await(CompletableFuture<?> future) throws InterruptedException {
    future.whenComplete((value, error) -> wake(0));
    while (!future.isDone()) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      giveBack();
    }
  }

  /** Pauses together with its process. */
  void pause(long untilNanos) {
    eventLoop.after(untilNanos - eventLoop.nowNanos(), replica, this::go);
    giveBack();
  }

  boolean isOver() {
    return over;
  }

  /** Its position in the user's code, as far as known. */
  String place() {
    return Stream.of(getStackTrace())
        .filter(frame -> !OTHERS.matcher(frame.getClassName()).matches())
        .findFirst()
        .map(frame -> " at " + frame.getFileName() + ":" + frame.getLineNumber())
        .orElse("");
  }

  private void wake(long delayNanos) {
    if (!waking && begun && !over) {
      waking = true;
      eventLoop.after(
          delayNanos,
          replica,
          () -> {
            waking = false;
            go();
          });
    }
  }

  private void go() {
    if (!over) {
      turn.release();
      back.acquireUninterruptibly();
    }
  }

  private void giveBack() {
    back.release();
    turn.acquireUninterruptibly();
    if (ending) {
      throw new Ended();
    }
  }

  /** Ends the thread wherever it waits; called by the simulation when nothing else runs. */
  void end() {
    ending = true;
    for (int i = 0; begun && !over && i < 100; i++) {
      go();
    }
  }
}

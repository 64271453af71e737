package io.tenure.testkit.sim;

import io.tenure.spi.Ticker;

/** The clock of one process, which can deviate by a rate and stop. */
final class ProcessClock implements Ticker {
  private static final long MILLION = 1_000_000;

  private final EventLoop eventLoop;
  private long sinceNanos;
  private long readingNanos;
  private long ppm;
  private boolean stopped;

  ProcessClock(EventLoop eventLoop, long originNanos, long ppm) {
    this.eventLoop = eventLoop;
    this.sinceNanos = eventLoop.nowNanos();
    this.readingNanos = originNanos;
    this.ppm = ppm;
  }

  @Override
  public long read() {
    long elapsed = eventLoop.nowNanos() - sinceNanos;
    return readingNanos + (stopped ? 0 : elapsed + elapsed / 1000 * ppm / 1000);
  }

  /** Sets by how many parts per million it runs fast. */
  void rate(long newPpm) {
    settle();
    ppm = newPpm;
  }

  /** Stops it until {@link #go}. */
  void stop() {
    settle();
    stopped = true;
  }

  void go() {
    settle();
    stopped = false;
  }

  private void settle() {
    readingNanos = read();
    sinceNanos = eventLoop.nowNanos();
  }

  /** How long it takes at least until the clock has advanced by this much. */
  long untilElapsed(long clockNanos) {
    return Math.max(1, (long) ((double) clockNanos * MILLION / (double) (MILLION + ppm)));
  }
}

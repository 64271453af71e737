package io.tenure.testkit.cas;

import io.tenure.cas.CasDriver;
import io.tenure.cas.CasDriver.Server;
import io.tenure.cas.CasDriver.Stored;
import io.tenure.cas.CasDriver.Swap;
import io.tenure.internal.cas.Keys;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** A driver whose writes are counted, and whose requests wait while its link is cut. */
final class TappedDriver implements CasDriver {
  private final CasDriver real;
  private final Duration timeout;
  private final Counts counts;
  private final Gate gate;
  private final boolean subscribes;

  /**
   * The numbers of successful compare-and-swap writes, counted separately for session records and
   * for buckets, which hold entries and cells.
   */
  record Counts(AtomicLong buckets, AtomicLong sessions) {}

  /** Lets requests and notifications pass unless it is shut. */
  static final class Gate {
    private volatile CountDownLatch opened = new CountDownLatch(0);

    synchronized void shut() {
      if (isOpen()) {
        opened = new CountDownLatch(1);
      }
    }

    synchronized void open() {
      opened.countDown();
    }

    boolean isOpen() {
      return opened.getCount() == 0;
    }

    void pass(Duration timeout) throws InterruptedException, TimeoutException {
      if (!opened.await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new TimeoutException("the link is cut");
      }
    }
  }

  TappedDriver(CasDriver real, Duration timeout, Counts counts, Gate gate) {
    this(real, timeout, counts, gate, true);
  }

  private TappedDriver(
      CasDriver real, Duration timeout, Counts counts, Gate gate, boolean subscribes) {
    this.subscribes = subscribes;
    this.real = real;
    this.timeout = timeout;
    this.counts = counts;
    this.gate = gate;
  }

  /**
   * Returns a driver for the fixture itself. It does not subscribe, because the thread of a
   * subscription that begins after a restart would look like a thread that a client has leaked.
   */
  static CasDriver withoutSubscription(CasDriver real) {
    Counts ignored = new Counts(new AtomicLong(), new AtomicLong());
    return new TappedDriver(real, Duration.ZERO, ignored, new Gate(), false);
  }

  private CasDriver passed() throws InterruptedException, TimeoutException {
    gate.pass(timeout);
    return real;
  }

  @Override
  public Map<String, Stored> read(Map<String, Long> knownTags) throws Exception {
    return passed().read(knownTags);
  }

  @Override
  public boolean swap(List<Swap> swaps) throws Exception {
    boolean swapped = passed().swap(swaps);
    if (swapped) {
      (swaps.get(0).key().startsWith(Keys.SESSIONS) ? counts.sessions() : counts.buckets())
          .incrementAndGet();
    }
    return swapped;
  }

  @Override
  public void create(Map<String, Stored> records) throws Exception {
    passed().create(records);
  }

  @Override
  public boolean delete(String key, long expectedTag) throws Exception {
    return passed().delete(key, expectedTag);
  }

  @Override
  public Server server() throws Exception {
    return passed().server();
  }

  @Override
  public boolean subscribe(String channel, Consumer<String> changedKeys) throws Exception {
    return subscribes
        && passed()
            .subscribe(
                channel,
                key -> {
                  if (gate.isOpen()) {
                    changedKeys.accept(key);
                  }
                });
  }

  @Override
  public List<String> problems() {
    return real.problems();
  }

  @Override
  public void close() {
    real.close();
  }
}

package io.tenure.internal.queue;

import io.tenure.internal.execution.ClientConfig;
import io.tenure.internal.queue.QueueObserver.QueueReader;
import io.tenure.internal.session.SessionContext;
import io.tenure.spi.StoreConnection;
import io.tenure.spi.Traits;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** All that the recipes of one client share: also its contenders, and what looks at queues. */
public final class QueueContext extends SessionContext {
  public final QueueReader queueReader;
  public final LocalQueues localQueues = new LocalQueues(ticker);
  public final PlannedLoads plannedLoads = new PlannedLoads(this);
  public final LeakDetector leaks = new LeakDetector(this);

  /** The names of the jobs that this client has scheduled. */
  public final Set<String> jobs = ConcurrentHashMap.newKeySet();

  /** How many leases are held; kept by their owners. */
  public final AtomicInteger held = new AtomicInteger();

  /** How many entries are being removed; kept by the entries. */
  public final AtomicInteger removals = new AtomicInteger();

  public QueueContext(ClientConfig config, Traits traits, StoreConnection store) {
    super(config, traits, store);
    queueReader = new QueueReader(this);
    resources.add(localQueues);
  }

  @Override
  public void heartbeatDue() {
    leaks.check();
  }
}

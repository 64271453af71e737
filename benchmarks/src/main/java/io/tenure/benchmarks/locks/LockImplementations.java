package io.tenure.benchmarks.locks;

import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.QueryParams;
import com.ecwid.consul.v1.kv.model.PutParams;
import com.ecwid.consul.v1.session.model.NewSession;
import com.ecwid.consul.v1.session.model.Session;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.tenure.CoordinationClient;
import io.tenure.Lease;
import io.tenure.spi.Backend;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;

/// Tenure's lock, and the locks of the client libraries of etcd, ZooKeeper and Consul.
final class LockImplementations {
  private static final byte[] NOTHING = {};
  private static final long SESSION_SECONDS = 3_600;
  private static final Duration LONG_TIMEOUT = Duration.ofSeconds(20);

  private LockImplementations() {}

  static LockImplementation tenure(Backend backend) {
    return new LockImplementation("Tenure", () -> new TenureLocker(backend));
  }

  static boolean tryCycleOf(CoordinationClient client, String name) throws InterruptedException {
    Optional<Lease> lease = client.lock(name).tryAcquire();
    lease.ifPresent(Lease::close);
    return lease.isPresent();
  }

  private record TenureLocker(CoordinationClient client) implements Locker {
    /// Creates a client with long timeouts, so that a slow request is measured instead of ending
    /// the run.
    TenureLocker(Backend backend) {
      this(
          CoordinationClient.builder(backend)
              .leaseTtl(LONG_TIMEOUT.multipliedBy(2))
              .requestTimeout(LONG_TIMEOUT)
              .build());
    }

    @Override
    public void cycle(String name) throws InterruptedException {
      client.lock(name).acquire().close();
    }

    @Override
    public boolean tryCycle(String name) throws InterruptedException {
      return tryCycleOf(client, name);
    }

    @Override
    public void close() {
      client.close();
    }
  }

  // ---- etcd

  static LockImplementation jetcd(SlowLink link) {
    return new LockImplementation("jetcd Lock", () -> jetcd(link.url()));
  }

  static DatabaseLock.Client jetcd(String url) {
    return new JetcdLock(url);
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  private static long lease(Client client) throws Exception {
    return client.getLeaseClient().grant(SESSION_SECONDS).get().getID();
  }

  /// The lock of jetcd. Each thread has its own etcd lease, because two threads with the same lease
  /// would both get the lock.
  private record JetcdLock(Client client, Map<Thread, Long> leases) implements DatabaseLock.Client {
    JetcdLock(String url) {
      this(Client.builder().endpoints(url).build(), new ConcurrentHashMap<>());
    }

    private long ownLease() throws Exception {
      Long leaseId = leases.get(Thread.currentThread());
      if (leaseId == null) {
        leaseId = lease(client);
        leases.put(Thread.currentThread(), leaseId);
      }
      return leaseId;
    }

    @Override
    public AutoCloseable acquire(String name) throws Exception {
      ByteSequence key =
          client.getLockClient().lock(bytes("peer/" + name), ownLease()).get().getKey();
      return () -> client.getLockClient().unlock(key).get();
    }

    /// Creates a key if it is absent, because jetcd's lock always waits.
    @Override
    public boolean tryCycle(String name) throws Exception {
      ByteSequence key = bytes("peer/" + name);
      boolean granted =
          client
              .getKVClient()
              .txn()
              .If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.createRevision(0)))
              .Then(
                  Op.put(
                      key, ByteSequence.EMPTY, PutOption.builder().withLeaseId(ownLease()).build()))
              .commit()
              .get()
              .isSucceeded();
      if (granted) {
        client.getKVClient().delete(key).get();
      }
      return granted;
    }

    @Override
    public void close() {
      client.close();
    }
  }

  // ---- ZooKeeper

  static LockImplementation curator(SlowLink link) {
    return new LockImplementation("Curator InterProcessMutex", () -> curator(link.address()));
  }

  static DatabaseLock.Client curator(String address) throws InterruptedException {
    return new CuratorMutex(connectCurator(address));
  }

  static CuratorFramework connectCurator(String address) throws InterruptedException {
    CuratorFramework framework = CuratorFrameworkFactory.newClient(address, new RetryOneTime(100));
    framework.start();
    framework.blockUntilConnected();
    return framework;
  }

  private record CuratorMutex(CuratorFramework framework) implements DatabaseLock.Client {
    /// Threads that shared one mutex would all wake up and list the queue at each release.
    private InterProcessMutex mutex(String name) {
      return new InterProcessMutex(framework, "/peer/" + name);
    }

    @Override
    public AutoCloseable acquire(String name) throws Exception {
      InterProcessMutex mutex = mutex(name);
      mutex.acquire();
      return mutex::release;
    }

    @Override
    public boolean tryCycle(String name) throws Exception {
      InterProcessMutex mutex = mutex(name);
      boolean granted = mutex.acquire(0, TimeUnit.MILLISECONDS);
      if (granted) {
        mutex.release();
      }
      return granted;
    }

    @Override
    public void close() {
      framework.close();
    }
  }

  // ---- Consul

  static LockImplementation consulApi(SlowLink link) {
    URI agent = URI.create(link.url());
    return new LockImplementation(
        "consul-api acquire",
        () -> new ConsulApiLock(new ConsulClient(agent.getHost(), agent.getPort())));
  }

  private record ConsulApiLock(ConsulClient client, String session) implements Locker {
    ConsulApiLock(ConsulClient client) {
      this(client, session(client));
    }

    private static String session(ConsulClient client) {
      NewSession session = new NewSession();
      session.setBehavior(Session.Behavior.DELETE);
      return client.sessionCreate(session, QueryParams.DEFAULT).getValue();
    }

    /// This lock cannot wait for another holder, so the name must be free.
    @Override
    public void cycle(String name) {
      if (!tryCycle(name)) {
        throw new IllegalStateException("the lock '" + name + "' is held");
      }
    }

    @Override
    public boolean tryCycle(String name) {
      PutParams acquire = new PutParams();
      acquire.setAcquireSession(session);
      if (!client.setKVBinaryValue("peer/" + name, NOTHING, acquire).getValue()) {
        return false;
      }
      PutParams release = new PutParams();
      release.setReleaseSession(session);
      client.setKVBinaryValue("peer/" + name, NOTHING, release);
      return true;
    }

    @Override
    public void close() {
      client.sessionDestroy(session, QueryParams.DEFAULT);
    }
  }
}

package io.tenure.benchmarks.locks;

import com.ecwid.consul.transport.HttpResponse;
import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.ConsulRawClient;
import com.ecwid.consul.v1.QueryParams;
import com.ecwid.consul.v1.kv.model.PutParams;
import com.ecwid.consul.v1.session.model.NewSession;
import com.ecwid.consul.v1.session.model.Session;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.PutOption;
import io.tenure.CoordinationClient;
import io.tenure.consul.ConsulBackend;
import io.tenure.etcd.EtcdBackend;
import io.tenure.inmemory.InMemoryBackend;
import io.tenure.spi.Backend;
import io.tenure.testkit.server.StoreServer;
import io.tenure.zookeeper.ZooKeeperBackend;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.CreateMode;

/**
 * The measured locks for each store: the create and delete baseline, the lock of the store's own
 * client library, and Tenure's lock.
 */
final class LockImplementations {
  private static final byte[] NOTHING = {};
  private static final long SESSION_SECONDS = 600;
  private static final Duration LONG_TIMEOUT = Duration.ofSeconds(20);

  private LockImplementations() {}

  static LockImplementation tenure(Backend backend) {
    return new LockImplementation(LockImplementation.TENURE, () -> new TenureLocker(backend));
  }

  record TenureLocker(CoordinationClient client) implements Locker {
    /**
     * Creates a client with long timeouts, so that a slow request is measured instead of ending the
     * run.
     */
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
    public void close() {
      client.close();
    }
  }

  static List<LockImplementation> memory() {
    return List.of(tenure(InMemoryBackend.create()));
  }

  // ---- etcd

  static List<LockImplementation> etcd(StoreServer server) {
    return List.of(
        new LockImplementation(LockImplementation.LIMIT, () -> new EtcdWrites(server.url())),
        new LockImplementation("jetcd Lock", () -> new JetcdLock(server.url())),
        tenure(EtcdBackend.connect(server.url())));
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  private static long lease(Client client) throws Exception {
    return client.getLeaseClient().grant(SESSION_SECONDS).get().getID();
  }

  private record EtcdWrites(Client client, PutOption bound) implements Locker {
    EtcdWrites(String url) throws Exception {
      this(Client.builder().endpoints(url).build());
    }

    private EtcdWrites(Client client) throws Exception {
      this(client, PutOption.builder().withLeaseId(lease(client)).build());
    }

    @Override
    public void cycle(String name) throws Exception {
      ByteSequence key = bytes("limit/" + name);
      client.getKVClient().put(key, ByteSequence.EMPTY, bound).get();
      client.getKVClient().delete(key).get();
    }

    @Override
    public void close() {
      client.close();
    }
  }

  /**
   * The lock of jetcd. Each thread has its own etcd lease, because two threads with the same lease
   * would both get the lock.
   */
  private record JetcdLock(Client client, Map<Thread, Long> leases) implements Locker {
    JetcdLock(String url) {
      this(Client.builder().endpoints(url).build(), new ConcurrentHashMap<>());
    }

    @Override
    public void cycle(String name) throws Exception {
      Long leaseId = leases.get(Thread.currentThread());
      if (leaseId == null) {
        leaseId = lease(client);
        leases.put(Thread.currentThread(), leaseId);
      }
      ByteSequence key = client.getLockClient().lock(bytes("peer/" + name), leaseId).get().getKey();
      client.getLockClient().unlock(key).get();
    }

    @Override
    public void close() {
      client.close();
    }
  }

  // ---- ZooKeeper

  static List<LockImplementation> zookeeper(StoreServer server) {
    return List.of(
        new LockImplementation(
            LockImplementation.LIMIT, () -> new ZooKeeperWrites(framework(server))),
        new LockImplementation(
            "Curator InterProcessMutex", () -> new CuratorMutex(framework(server))),
        tenure(ZooKeeperBackend.connect(server.address())));
  }

  private static CuratorFramework framework(StoreServer server) throws InterruptedException {
    CuratorFramework framework =
        CuratorFrameworkFactory.newClient(server.address(), new RetryOneTime(100));
    framework.start();
    framework.blockUntilConnected();
    return framework;
  }

  private record ZooKeeperWrites(CuratorFramework framework) implements Locker {
    @Override
    public void cycle(String name) throws Exception {
      String path = "/limit-" + name;
      framework.create().withMode(CreateMode.EPHEMERAL).forPath(path, NOTHING);
      framework.delete().forPath(path);
    }

    @Override
    public void close() {
      framework.close();
    }
  }

  private record CuratorMutex(CuratorFramework framework, Map<String, InterProcessMutex> mutexes)
      implements Locker {
    CuratorMutex(CuratorFramework framework) {
      this(framework, new ConcurrentHashMap<>());
    }

    @Override
    public void cycle(String name) throws Exception {
      InterProcessMutex mutex =
          mutexes.computeIfAbsent(name, it -> new InterProcessMutex(framework, "/peer/" + it));
      mutex.acquire();
      mutex.release();
    }

    @Override
    public void close() {
      framework.close();
    }
  }

  // ---- Consul

  static List<LockImplementation> consul(StoreServer server) {
    return List.of(
        new LockImplementation(
            LockImplementation.LIMIT, () -> new ConsulWrites(consulClient(server))),
        new LockImplementation("consul-api acquire", () -> new ConsulApiLock(consulClient(server))),
        new LockImplementation(
            "consul-api, Tenure's requests", () -> new ConsulTransactions(server)),
        tenure(ConsulBackend.connect(server.url())));
  }

  private static ConsulClient consulClient(StoreServer server) {
    return new ConsulClient(server.host(), server.port());
  }

  private record ConsulWrites(ConsulClient client) implements Locker {
    @Override
    public void cycle(String name) {
      client.setKVBinaryValue("limit/" + name, NOTHING);
      client.deleteKVValue("limit/" + name);
    }

    @Override
    public void close() {
      // The client has no connection to close.
    }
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

    /** This lock cannot wait for another holder, so it is measured only without contention. */
    @Override
    public void cycle(String name) {
      PutParams acquire = new PutParams();
      acquire.setAcquireSession(session);
      if (!client.setKVBinaryValue("peer/" + name, NOTHING, acquire).getValue()) {
        throw new IllegalStateException("the lock '" + name + "' is held");
      }
      PutParams release = new PutParams();
      release.setReleaseSession(session);
      client.setKVBinaryValue("peer/" + name, NOTHING, release);
    }

    @Override
    public void close() {
      client.sessionDestroy(session, QueryParams.DEFAULT);
    }
  }

  /**
   * Sends the requests of Tenure's lock directly from the caller's thread, which shows how much
   * time the server needs for them.
   */
  private static final class ConsulTransactions implements Locker {
    private static final Pattern INDEX = Pattern.compile("\"ModifyIndex\":(\\d+)");
    private static final String WITNESS =
        "{'KV':{'Verb':'lock','Key':'bare/.witness/%2$s','Value':'%3$s','Session':'%2$s'}}]";
    private static final String ENQUEUE =
        "[{'KV':{'Verb':'check-not-exists','Key':'bare/.withdrawn/%1$s'}},"
            + "{'KV':{'Verb':'lock','Key':'bare/%1$s/w','Value':'dGVudXJlLzE=','Session':'%2$s'}},"
            + "{'KV':{'Verb':'get-tree','Key':'bare/%1$s/'}},"
            + WITNESS;
    private static final String REMOVE =
        "[{'KV':{'Verb':'delete-cas','Key':'bare/%1$s/w','Index':%4$s}}," + WITNESS;

    private final ConsulRawClient client;
    private final String session;
    private final AtomicLong changes = new AtomicLong();

    ConsulTransactions(StoreServer server) {
      this.client = new ConsulRawClient(server.host(), server.port());
      this.session = ConsulApiLock.session(consulClient(server));
    }

    @Override
    public void cycle(String name) {
      send(REMOVE, name, send(ENQUEUE, name, ""));
    }

    /** Returns the index of the first key in the answer. */
    private String send(String transaction, String name, String index) {
      String change = Base64.getEncoder().encodeToString(bytes(changes.incrementAndGet()));
      String body = transaction.formatted(name, session, change, index).replace('\'', '"');
      HttpResponse answer = client.makePutRequest("/v1/txn", body);
      Matcher found = INDEX.matcher(answer.getContent());
      if (answer.getStatusCode() != 200 || !found.find()) {
        throw new IllegalStateException("the transaction failed: " + answer.getContent());
      }
      return found.group(1);
    }

    private static byte[] bytes(long number) {
      return Long.toString(number).getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public void close() {
      new ConsulClient(client).sessionDestroy(session, QueryParams.DEFAULT);
    }
  }
}

package io.tenure;

import static java.util.Objects.requireNonNull;

import io.tenure.internal.execution.ApplicationThreads;
import io.tenure.internal.execution.ClientConfig;
import io.tenure.internal.execution.Identity;
import io.tenure.internal.execution.JdkTimer;
import io.tenure.internal.execution.Names;
import io.tenure.internal.queue.QueueContext;
import io.tenure.internal.recipe.StandardClient;
import io.tenure.internal.session.CrashWatcher;
import io.tenure.internal.session.Timing;
import io.tenure.internal.support.SettingText;
import io.tenure.spi.Backend;
import io.tenure.spi.ClientSpec;
import io.tenure.spi.Scheduler;
import io.tenure.spi.StoreConnection;
import io.tenure.spi.Ticker;
import io.tenure.spi.Traits;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link CoordinationClient}.
 *
 * <p>{@link #build()} rejects settings that contradict each other, with a message that explains
 * why. Not thread-safe. Obtained from {@link CoordinationClient#builder}.
 */
public final class ClientBuilder {
  static {
    JdkTimer.start();
  }

  private final Backend backend;
  private @Nullable String candidate;
  private Map<String, String> metadata = Map.of();
  private Names names = new Names("default");
  private Optional<String> namespaceWarning = Optional.empty();
  private final Timing timing = new Timing();
  private Optional<Executor> executor = Optional.empty();
  private @Nullable ThreadFactory threadFactory;
  private LossPolicy lossPolicy = LossPolicy.report();
  private final List<Consumer<CoordinationEvent>> eventListeners = new ArrayList<>();
  private Optional<Path> crashDirectory = Optional.empty();
  private final List<Consumer<CrashEvent>> crashListeners = new ArrayList<>();
  private Ticker ticker = Ticker.system();
  private InstantSource clock = InstantSource.system();
  private @Nullable Scheduler scheduler;

  ClientBuilder(Backend backend) {
    this.backend = requireNonNull(backend, "backend");
  }

  /**
   * Sets the id that other clients see. It is only a description and need not be unique.
   *
   * @param id 1 to 255 bytes of UTF-8 without control characters; host, process id and a random
   *     number by default
   * @return this builder
   * @throws IllegalArgumentException if the id is not allowed, saying why
   */
  public ClientBuilder candidate(String id) {
    Names.segment(id, "a candidate's id");
    candidate = id;
    return this;
  }

  /**
   * Sets metadata that other clients can read, such as this client's address.
   *
   * @param metadata together with the id at most 16 KiB; empty by default
   * @return this builder
   * @throws IllegalArgumentException if a key or value has a control character or line break
   */
  public ClientBuilder metadata(Map<String, String> metadata) {
    this.metadata = Identity.checked(metadata);
    return this;
  }

  /**
   * Sets the prefix of this client's keys in the store. Names are unique within it. The text is
   * used exactly as given. If it looks mistyped, for example because of a trailing space, the
   * client warns in the log and in its health.
   *
   * @param namespace segments joined by '/', each like a lock's name; "default" by default
   * @return this builder
   * @throws IllegalArgumentException if a segment is not allowed, saying why
   */
  public ClientBuilder namespace(String namespace) {
    names = new Names(namespace);
    namespaceWarning = SettingText.suspiciousName("the namespace", namespace);
    return this;
  }

  /**
   * Sets the time to live: how long the store keeps this client's session without a renewal. A
   * short one shortens the failover after a crash, a long one survives longer pauses.
   *
   * @param ttl within the store's range; the store's default otherwise
   * @return this builder
   */
  public ClientBuilder leaseTtl(Duration ttl) {
    timing.leaseTtl = requireNonNull(ttl, "ttl");
    return this;
  }

  /**
   * Sets how long before the store may expire the session its leases are lost, in addition to 0.5 %
   * for clocks of different rates. It is the time that the user's code has to stop.
   *
   * @param margin 1 ms or more; a tenth of the TTL, at least 100 ms, by default
   * @return this builder
   */
  public ClientBuilder safetyMargin(Duration margin) {
    timing.safetyMargin = requireNonNull(margin, "margin");
    return this;
  }

  /**
   * Sets the pause between two renewals of the session.
   *
   * @param pause 1 ms or more; two of them and the safety margin must fit into the TTL; a sixth of
   *     the TTL by default
   * @return this builder
   */
  public ClientBuilder renewEvery(Duration pause) {
    timing.renewEvery = requireNonNull(pause, "pause");
    return this;
  }

  /**
   * Sets the time after which an unanswered request counts as unknown and is retried or reported.
   *
   * @param timeout 1 ms or more; a third of the TTL, at most 5 seconds, by default
   * @return this builder
   */
  public ClientBuilder requestTimeout(Duration timeout) {
    timing.requestTimeout = requireNonNull(timeout, "timeout");
    return this;
  }

  /**
   * Sets the executor of callbacks and completions of futures. The client does not shut it down.
   * While its {@code execute} blocks, no other callback is delivered; renewals and loss policies do
   * not depend on it. If it rejects a task or runs it in the calling thread, a fallback thread is
   * used. If it accepts a task and drops it, that callback and all later ones of the same listener
   * are lost.
   *
   * <p>A callback may block, but must not wait for a future of the same client, nor for the end of
   * a latch or a task: they are completed by the same threads.
   *
   * @param executor for example one of virtual threads; by default, up to four daemon threads for
   *     grants and results, and four more for losses, timeouts and events
   * @return this builder
   */
  public ClientBuilder executor(Executor executor) {
    this.executor = Optional.of(requireNonNull(executor, "executor"));
    return this;
  }

  /**
   * Sets the factory of the threads that {@link SingletonTask}s run in, one for each term.
   *
   * @param factory daemon threads by default
   * @return this builder
   */
  public ClientBuilder threadFactory(ThreadFactory factory) {
    threadFactory = requireNonNull(factory, "factory");
    return this;
  }

  /**
   * Sets what happens to this process when a lease is lost, in addition to the report.
   *
   * @param policy {@link LossPolicy#report()} by default
   * @return this builder
   */
  public ClientBuilder lossPolicy(LossPolicy policy) {
    lossPolicy = requireNonNull(policy, "policy");
    return this;
  }

  /**
   * Adds a listener for events. It is called on the executor with one event at a time. Up to 1,000
   * events wait for it; more are dropped and counted in {@link CoordinationEvent.EventsDropped}.
   *
   * @param listener called in addition to earlier ones; an exception it throws is logged
   * @return this builder
   */
  public ClientBuilder onEvent(Consumer<CoordinationEvent> listener) {
    eventListeners.add(requireNonNull(listener, "listener"));
    return this;
  }

  /**
   * Enables fast failover after a crash of this process. Without this setting, the locks and
   * leaderships of a crashed process stay taken until the TTL has passed.
   *
   * <pre>{@code
   * CoordinationClient client =
   *     CoordinationClient.builder(backend).crashDirectory(Path.of("/run/app")).build();
   * }</pre>
   *
   * <p>The client creates a Unix socket in the directory, and checks the sockets of the other
   * clients there ten times a second on its own thread. When the kernel confirms that the process
   * behind a socket is gone, the client removes the entries of that process from the store. So the
   * directory needs a second client with the same user id, store and namespace. That client can be
   * another replica, {@code tenure sidecar}, or the restarted process. A frozen process is never
   * taken for dead, and failover after the loss of a whole machine still takes the TTL.
   *
   * <p><b>Use this setting only if the leader's writes are guarded by fencing tokens, or if a late
   * write does no harm.</b> The TTL gives the last requests of a dead leader time to finish. With
   * this setting they can take effect during the next leader's term. Child processes that outlive
   * the JVM can overlap with the next leader in the same way.
   *
   * <p>If the directory cannot be used, the client logs a warning, lists the reason in its {@link
   * Health}, and works as it does without the setting. A client that calls {@link Cells#boundTo}
   * also falls back to the TTL.
   *
   * @param directory a directory that outlives the process, on tmpfs, ext4, XFS, Btrfs or ZFS under
   *     Linux. Its absolute path may have up to 72 bytes, and no other user should be able to write
   *     to it. It is created if it is missing. By default there is no crash directory
   * @return this builder
   * @throws IllegalArgumentException if the path is empty
   */
  public ClientBuilder crashDirectory(Path directory) {
    if (requireNonNull(directory, "directory").toString().isEmpty()) {
      throw new IllegalArgumentException(
          "the crash directory must be a path such as /run/app, but it is empty");
    }
    crashDirectory = Optional.of(directory);
    return this;
  }

  /**
   * Adds a listener that is called after this client has removed the entries of a crashed process.
   * That happens only with a {@linkplain #crashDirectory crash directory}. The listener is called
   * on the executor with one event at a time.
   *
   * @param listener called in addition to earlier listeners; an exception it throws is logged
   * @return this builder
   */
  public ClientBuilder onCrashEvent(Consumer<CrashEvent> listener) {
    crashListeners.add(requireNonNull(listener, "listener"));
    return this;
  }

  /**
   * Sets the clock, for tests.
   *
   * @param ticker the system's by default
   * @return this builder
   */
  public ClientBuilder ticker(Ticker ticker) {
    this.ticker = requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Sets the wall clock, for tests. Only {@link SingletonTask#schedule} depends on it; entries also
   * have the time of their creation, for operators.
   *
   * @param clock the system's by default
   * @return this builder
   */
  public ClientBuilder instantSource(InstantSource clock) {
    this.clock = requireNonNull(clock, "clock");
    return this;
  }

  /**
   * Sets the scheduler of delays, for tests. The client closes it when it is closed.
   *
   * @param scheduler one daemon thread by default
   * @return this builder
   */
  public ClientBuilder scheduler(Scheduler scheduler) {
    this.scheduler = requireNonNull(scheduler, "scheduler");
    return this;
  }

  /**
   * Creates the client. This method does no I/O, unless a {@linkplain #crashDirectory crash
   * directory} is set: it then creates the client's socket, and the client connects to the store in
   * the background. The client's own threads for tasks and callbacks get the calling thread's
   * context class loader.
   *
   * @return the client
   * @throws IllegalArgumentException if settings are out of the store's range or contradict each
   *     other; the message names the relation
   */
  public CoordinationClient build() {
    Traits traits = backend.traits();
    String host = host();
    long pid = ProcessHandle.current().pid();
    String id =
        candidate != null
            ? candidate
            : host + "-" + pid + "-" + Integer.toHexString(ThreadLocalRandom.current().nextInt());
    byte[] identity = new Identity(id, host, pid, metadata).encode();
    ClientSpec spec = spec(id);
    StoreConnection store = backend.open(spec);
    ClientConfig config =
        new ClientConfig(
            id,
            identity,
            names,
            spec.ttl().toNanos(),
            spec.safetyMargin().toNanos(),
            spec.renewEvery().toNanos(),
            spec.requestTimeout().toNanos(),
            executor,
            threadFactory == null ? ApplicationThreads.ofCaller(id).named("task") : threadFactory,
            lossPolicy,
            List.copyOf(eventListeners),
            ticker,
            clock,
            scheduler == null ? Scheduler.create("tenure-" + id + "-timer") : scheduler);
    QueueContext context = new QueueContext(config, traits, store, crashDirectory);
    StandardClient client = new StandardClient(context);
    namespaceWarning.ifPresent(client::warnAboutSetup);
    crashListeners.forEach(client::onCrashEvent);
    context.crashWatcher.ifPresent(CrashWatcher::start);
    return client;
  }

  /**
   * Derives the settings that the store needs.
   *
   * @throws IllegalArgumentException as {@link #build} does
   */
  ClientSpec spec(String id) {
    return timing.spec(id, backend.traits());
  }

  private static String host() {
    String named = System.getenv("HOSTNAME");
    if (named != null && !named.isBlank()) {
      return named;
    }
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      // The host name is only informative.
      return "?";
    }
  }
}

package io.tenure.internal.recipe.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.tenure.Subscription;
import io.tenure.Versioned;
import io.tenure.internal.warning.DataLossReports;
import io.tenure.spi.Backend;
import io.tenure.spi.ClientSpec;
import io.tenure.spi.Detail;
import io.tenure.spi.Enqueued;
import io.tenure.spi.Entry;
import io.tenure.spi.EntryListener;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.Mutation;
import io.tenure.spi.QueueName;
import io.tenure.spi.QueueView;
import io.tenure.spi.StoreConnection;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreSession;
import io.tenure.spi.Traits;
import io.tenure.spi.WriteOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// A store with cells and queues, which answers at once. A session ends only when it is closed or
/// the test ends it. The class relies on [Turns] instead of locks.
public final class JobStore implements Backend, StoreConnection, DataLossReports {
  public static final Duration TTL = Duration.ofMinutes(10);

  final Map<String, Versioned> cells = new TreeMap<>();

  /// Selects the keys whose writes fail.
  public Predicate<String> isUnwritable = _ -> false;

  /// Selects the keys whose reads fail. It is asked once for each read.
  public Predicate<String> isUnreadable = _ -> false;

  /// Whether the clients have no right to read cells.
  public boolean refusesReads;

  Runnable beforeNextWrite = () -> {};

  /// Receives the delivery of each cell that was read, and may delay it.
  Executor answersOfReads = Runnable::run;

  /// Whether sessions cannot be opened, and cells cannot be read.
  public boolean isDown;

  /// Whether an operator's attempt to wake the leader fails.
  boolean losesWakes;

  /// The number of reads and writes of cells.
  public int requests;

  /// The number of reads and changes of the entries' payloads.
  public int queueRequests;

  /// Receives the delivery of each read of the entries' payloads, and may delay it.
  Executor answersOfQueue = Runnable::run;

  /// The number of watches of whole queues that have begun.
  public int queueWatches;

  /// Receives the delivery of each view of a watched queue, and may delay it.
  public Executor answersOfWatches = Runnable::run;

  /// Selects the queues whose watches show no change.
  public Predicate<QueueName> isUnwatchable = _ -> false;

  /// Receives each removal of an entry, and may delay it.
  public Executor removals = Runnable::run;

  /// Whether a watch begins with the view of a server that lags behind.
  public boolean isFirstViewEmpty;

  int maxKeys = StoreConnection.super.maxKeysOfJob();

  private final List<Entry> queue = new ArrayList<>();
  private final List<Session> sessions = new ArrayList<>();
  private final List<Watch> watches = new ArrayList<>();
  private final List<Runnable> feeds = new ArrayList<>();
  private final List<Runnable> lossListeners = new ArrayList<>();
  private long revision;
  private long wakes;
  private boolean reportsLoss;

  private record Watch(long revision, EntryListener listener) {}

  /// Ends the leader's session.
  void expireLeader() {
    long leader = queue.getFirst().revision();
    List.copyOf(sessions).stream().filter(it -> it.own.contains(leader)).forEach(Session::close);
  }

  /// Ends the session of an entry, and tells its client before the entry is gone.
  public void endSessionAt(int position) {
    long entry = queue.get(position).revision();
    Session owner = sessions.stream().filter(it -> it.own.contains(entry)).findAny().orElseThrow();
    owner.ended.complete(new StoreException(StoreException.Outcome.SESSION_GONE, "it has expired"));
    owner.close();
  }

  /// Gives later entries the small revisions of a new store.
  public void beginRevisionsAnew() {
    revision = 0;
  }

  public void revokeLeader() {
    long leader = queue.getFirst().revision();
    List.copyOf(watches).stream()
        .filter(watch -> watch.revision() == leader)
        .forEach(watch -> watch.listener().revoked());
  }

  void wakeLeader() {
    change(queue.getFirst(), Optional.empty());
  }

  /// Returns the entries of all queues, in the order of their creation.
  public List<Entry> entries() {
    return List.copyOf(queue);
  }

  public int watchedQueues() {
    return feeds.size();
  }

  /// Adds a standby that never leaves.
  void addCandidate(String payload) {
    revision++;
    queue.add(
        new Entry(
            queue.getFirst().queue(),
            "f".repeat(32),
            "w",
            revision,
            revision,
            "",
            Optional.of(payload.getBytes(UTF_8))));
  }

  /// Forgets everything, and tells the clients that have a session.
  void loseData() {
    cells.clear();
    queue.clear();
    watches.clear();
    List<Session> lost = List.copyOf(sessions);
    sessions.clear();
    lost.forEach(session -> session.ended.complete(dataLoss()));
  }

  /// Lets every connection notice a loss of data in the background.
  void noticeLossInBackground() {
    lossListeners.forEach(Runnable::run);
  }

  @Override
  public void onDataLoss(Runnable listener) {
    lossListeners.add(listener);
  }

  @Override
  public int maxKeysOfJob() {
    return maxKeys;
  }

  /// Lets the next read of a cell report a loss of data.
  void reportLossToNextRead() {
    reportsLoss = true;
  }

  private static StoreException dataLoss() {
    return new StoreException(StoreException.Outcome.STORE_REGRESSED, "the store was flushed");
  }

  private static <T> CompletionStage<T> down() {
    return failedFuture(new StoreException(StoreException.Outcome.NOT_DONE, "the store is down"));
  }

  private boolean delete(long entry) {
    boolean found = queue.removeIf(it -> it.revision() == entry);
    List<Watch> ended = watches.stream().filter(it -> it.revision() == entry).toList();
    watches.removeAll(ended);
    ended.forEach(watch -> watch.listener().deleted());
    List.copyOf(feeds).forEach(Runnable::run);
    return found;
  }

  private boolean exists(Entry entry) {
    return queue.stream().anyMatch(it -> it.revision() == entry.revision());
  }

  @Override
  public Traits traits() {
    return new Traits("job store", TTL, TTL, TTL, 1, Duration.ZERO, 1, "a counter");
  }

  @Override
  public StoreConnection open(ClientSpec spec) {
    return this;
  }

  @Override
  public CompletionStage<StoreSession> openSession() {
    if (isDown) {
      return down();
    }
    Session session = new Session();
    sessions.add(session);
    return completedFuture(session);
  }

  private QueueView view(QueueName name) {
    return new QueueView(queue.stream().filter(it -> it.queue().equals(name)).toList(), revision);
  }

  @Override
  public CompletionStage<QueueView> read(QueueName name, Detail detail) {
    if (detail == Detail.NAMES) {
      // Every standby checks the entries ahead of it in this way, about once a minute.
      return completedFuture(view(name));
    }
    queueRequests++;
    QueueView found = view(name);
    return CompletableFuture.supplyAsync(() -> found, answersOfQueue);
  }

  @Override
  public CompletionStage<List<String>> queues(String directory) {
    return completedFuture(List.of());
  }

  @Override
  public CompletionStage<Boolean> change(Entry entry, Optional<byte[]> payload) {
    queueRequests++;
    if (losesWakes) {
      return down();
    }
    wakes++;
    List.copyOf(watches).stream()
        .filter(watch -> watch.revision() == entry.revision())
        .forEach(watch -> watch.listener().woken(wakes));
    return completedFuture(exists(entry));
  }

  @Override
  public Subscription watch(
      QueueName name, Detail detail, Consumer<QueueView> onView, Consumer<Throwable> onEnd) {
    Runnable feed =
        () -> {
          QueueView found = view(name);
          if (!isUnwatchable.test(name)) {
            answersOfWatches.execute(() -> onView.accept(found));
          }
        };
    feeds.add(feed);
    queueWatches++;
    if (isFirstViewEmpty) {
      onView.accept(new QueueView(List.of(), 0));
    }
    feed.run();
    return () -> feeds.remove(feed);
  }

  @Override
  public CompletionStage<Optional<Versioned>> get(String key) {
    requests++;
    if (isDown || isUnreadable.test(key)) {
      return down();
    }
    if (refusesReads && key.contains("/cell/")) {
      return failedFuture(new StoreException(StoreException.Outcome.REFUSED, "permission denied"));
    }
    if (reportsLoss) {
      reportsLoss = false;
      return failedFuture(dataLoss());
    }
    Optional<Versioned> found = Optional.ofNullable(cells.get(key));
    return CompletableFuture.supplyAsync(() -> found, answersOfReads);
  }

  @Override
  public CompletionStage<WriteOutcome> write(List<Mutation> writes) {
    requests++;
    Runnable before = beforeNextWrite;
    beforeNextWrite = () -> {};
    before.run();
    Mutation write = writes.getFirst();
    if (isUnwritable.test(write.key())) {
      return failedFuture(new StoreException(StoreException.Outcome.NOT_DONE, "the disk is full"));
    }
    Optional<Versioned> present = Optional.ofNullable(cells.get(write.key()));
    if (!write.expected().matches(present)) {
      return completedFuture(new WriteOutcome.Mismatch(0, present));
    }
    if (write.next().isEmpty()) {
      cells.remove(write.key());
      return completedFuture(new WriteOutcome.Applied(List.of(OptionalLong.empty())));
    }
    cells.put(write.key(), new Versioned(write.next().get(), ++revision));
    return completedFuture(new WriteOutcome.Applied(List.of(OptionalLong.of(revision))));
  }

  @Override
  public void close() {
    // Other clients still use the store.
  }

  private final class Session implements StoreSession {
    private final String id = "session-" + ++revision;
    private final List<Long> own = new ArrayList<>();
    private final CompletableFuture<StoreException> ended = new CompletableFuture<>();

    private <T> CompletionStage<T> gone() {
      return failedFuture(new StoreException(StoreException.Outcome.SESSION_GONE, id + " is gone"));
    }

    @Override
    public String id() {
      return id;
    }

    @Override
    public CompletionStage<StoreException> ended() {
      return ended;
    }

    @Override
    public Duration ttl() {
      return TTL;
    }

    @Override
    public Duration validityFromOpen() {
      return TTL;
    }

    @Override
    public CompletionStage<Duration> heartbeat() {
      return sessions.contains(this) ? completedFuture(TTL) : gone();
    }

    @Override
    public CompletionStage<Enqueued> enqueue(QueueName name, EntrySpec spec) {
      if (!sessions.contains(this)) {
        return gone();
      }
      List<Entry> ahead = view(name).entries();
      revision++;
      Entry self =
          new Entry(
              name, spec.id(), spec.kind(), revision, revision, "", Optional.of(spec.payload()));
      queue.add(self);
      own.add(revision);
      List.copyOf(feeds).forEach(Runnable::run);
      return completedFuture(new Enqueued(self, ahead, revision));
    }

    @Override
    public CompletionStage<Boolean> remove(Entry entry) {
      return CompletableFuture.supplyAsync(() -> delete(entry.revision()), removals);
    }

    @Override
    public CompletionStage<Boolean> withdraw(QueueName name, String entryId) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Void> update(Entry entry, byte[] payload) {
      queueRequests++;
      Entry updated =
          new Entry(
              entry.queue(),
              entry.id(),
              entry.kind(),
              entry.order(),
              entry.revision(),
              "",
              Optional.of(payload));
      queue.replaceAll(it -> it.revision() == entry.revision() ? updated : it);
      List.copyOf(feeds).forEach(Runnable::run);
      return completedFuture(null);
    }

    @Override
    public Subscription watch(Entry entry, long fromVersion, EntryListener listener) {
      Watch watch = new Watch(entry.revision(), listener);
      if (exists(entry)) {
        watches.add(watch);
      } else {
        listener.deleted();
      }
      return () -> watches.remove(watch);
    }

    @Override
    public CompletionStage<WriteOutcome> write(Optional<Entry> guard, List<Mutation> writes) {
      return guard.map(JobStore.this::exists).orElse(true)
          ? JobStore.this.write(writes)
          : completedFuture(new WriteOutcome.HolderGone());
    }

    @Override
    public CompletionStage<Void> close() {
      sessions.remove(this);
      List.copyOf(own).forEach(JobStore.this::delete);
      return completedFuture(null);
    }
  }
}

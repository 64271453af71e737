package io.tenure.inmemory.model;

import static io.tenure.spi.StoreException.Outcome.NOT_DONE;
import static io.tenure.spi.StoreException.Outcome.REFUSED;

import io.tenure.spi.Detail;
import io.tenure.spi.Enqueued;
import io.tenure.spi.Entry;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.Mutation;
import io.tenure.spi.QueueName;
import io.tenure.spi.QueueView;
import io.tenure.spi.WriteOutcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The content of a store and the effect of each request. Every other backend is compared with this
 * sequential model.
 *
 * <p>Each method applies one request at the moment of its arrival, and only changes maps. The
 * subclass owns the clock, serializes the calls, and delivers the events.
 */
public abstract class StoreModel {
  /** The maximum number of cells in one atomic write. */
  public static final int MAX_WRITES = 128;

  private static final NavigableMap<Long, StoredEntry> NONE = Collections.emptyNavigableMap();

  private final Map<String, StoredSession> sessions = new LinkedHashMap<>();
  private final Map<QueueName, NavigableMap<Long, StoredEntry>> queues = new LinkedHashMap<>();
  private final StoredCells cells = new StoredCells();
  private long revision;
  private long order;

  // ---- For subclasses

  /** Returns the revision of a new write. An override must obtain it from {@link #raise}. */
  protected long nextRevision() {
    return raise(1);
  }

  protected final long raise(long by) {
    revision += by;
    return revision;
  }

  /** Called when an entry has been added to its queue, before any wait is completed. */
  protected void created(StoredEntry entry) {}

  /** Called when an entry has been removed from its queue, before any wait is completed. */
  protected void departed(StoredEntry entry) {}

  /** Called when a session has ended, with everything that was bound to it. */
  protected void ended(StoredSession session) {}

  /**
   * Called when a queue has changed. The change is visible only in views that have at least the
   * given {@link Detail}.
   */
  protected abstract void changed(QueueName queue, Detail detail);

  // ---- Content

  public final long revision() {
    return revision;
  }

  public final StoredCells cells() {
    return cells;
  }

  /** The open sessions, in the order of opening. */
  public final Collection<StoredSession> sessions() {
    return Collections.unmodifiableCollection(sessions.values());
  }

  public final Optional<StoredSession> session(String id) {
    return Optional.ofNullable(sessions.get(id));
  }

  /** The queues that have entries. */
  public final Set<QueueName> queues() {
    return Collections.unmodifiableSet(queues.keySet());
  }

  /** Returns the last path segment of each non-empty queue in a directory. */
  public final List<String> queues(String directory) {
    return queues.keySet().stream()
        .map(QueueName::path)
        .filter(path -> path.lastIndexOf('/') == directory.length() && path.startsWith(directory))
        .map(path -> path.substring(directory.length() + 1))
        .toList();
  }

  /** The entries of a queue, in order. */
  public final Collection<StoredEntry> entries(QueueName queue) {
    return Collections.unmodifiableCollection(inOrder(queue).values());
  }

  public final Optional<StoredEntry> head(QueueName queue) {
    return Optional.ofNullable(inOrder(queue).firstEntry()).map(Map.Entry::getValue);
  }

  private NavigableMap<Long, StoredEntry> inOrder(QueueName queue) {
    return queues.getOrDefault(queue, NONE);
  }

  public final QueueView view(QueueName queue, Detail detail) {
    return new QueueView(show(inOrder(queue).values(), detail), revision);
  }

  private static List<Entry> show(Collection<StoredEntry> entries, Detail detail) {
    List<Entry> shown = new ArrayList<>(entries.size());
    for (StoredEntry entry : entries) {
      shown.add(entry.show(detail));
    }
    return shown;
  }

  // ---- Sessions

  /**
   * Opens a session. It expires immediately unless the caller {@linkplain StoredSession#extend
   * extends} it.
   */
  public final StoredSession open(Object owner, String candidate, long ttlNanos, long nowNanos) {
    StoredSession session =
        new StoredSession(candidate + "#" + nextRevision(), owner, ttlNanos, nowNanos);
    sessions.put(session.id(), session);
    return session;
  }

  /**
   * Ends a session and deletes everything that is bound to it, in one write. A second call has no
   * effect.
   */
  public final void end(StoredSession session) {
    if (!session.isOpen()) {
      return;
    }
    nextRevision();
    session.end();
    sessions.remove(session.id());
    cells.dropEphemeral(session);
    List.copyOf(session.entries()).forEach(this::drop);
    // The waits end after the entries are dropped, so that a wait for an entry of the same session
    // sees that entry depart.
    List.copyOf(session.waits()).forEach(wait -> wait.ended(session.gone()));
    session.waits().clear();
    ended(session);
  }

  // ---- Entries

  public final Enqueued enqueue(StoredSession session, QueueName queue, EntrySpec spec) {
    return enqueueAll(session, Map.of(queue, spec)).get(0);
  }

  /**
   * Creates one entry in each queue, all with the same revision. If all of the entries already
   * exist, it returns them unchanged.
   */
  public final List<Enqueued> enqueueAll(StoredSession session, Map<QueueName, EntrySpec> specs) {
    session.requireOpen();
    List<StoredEntry> present = new ArrayList<>();
    specs.forEach(
        (queue, spec) -> {
          if (session.hasWithdrawn(queue, spec.id())) {
            throw new ModelException(REFUSED, "entry " + spec + " of " + queue + " was withdrawn");
          }
          Optional<StoredEntry> found = find(queue, spec.id());
          if (found.isPresent()) {
            if (found.get().session() != session) {
              throw new ModelException(
                  REFUSED, "entry " + spec + " of " + queue + " belongs to another session");
            }
            present.add(found.get());
          }
        });
    if (present.size() < specs.size()) {
      present.forEach(this::drop);
      present.clear();
      long created = nextRevision();
      specs.forEach((queue, spec) -> present.add(create(session, queue, spec, created)));
    }
    List<Enqueued> answers = new ArrayList<>(present.size());
    for (StoredEntry entry : present) {
      answers.add(enqueued(entry));
    }
    return answers;
  }

  private Enqueued enqueued(StoredEntry self) {
    List<Entry> ahead = show(inOrder(self.queue()).headMap(self.order()).values(), Detail.NAMES);
    return new Enqueued(self.asOwn(), ahead, revision);
  }

  private StoredEntry create(StoredSession session, QueueName queue, EntrySpec spec, long created) {
    StoredEntry entry = new StoredEntry(queue, spec, ++order, created, session);
    queues.computeIfAbsent(queue, name -> new TreeMap<>()).put(entry.order(), entry);
    session.entries().add(entry);
    created(entry);
    changed(queue, Detail.NAMES);
    return entry;
  }

  public final boolean remove(StoredSession session, Entry entry) {
    return delete(own(session, entry));
  }

  /** Removes an entry, and refuses every later enqueue with the same id. */
  public final boolean withdraw(StoredSession session, QueueName queue, String id) {
    session.withdraw(queue, id);
    return delete(find(queue, id).filter(entry -> entry.session() == session));
  }

  /** Removes an entry of any session. */
  public final boolean delete(Optional<StoredEntry> entry) {
    entry.ifPresent(
        found -> {
          nextRevision();
          drop(found);
        });
    return entry.isPresent();
  }

  public final void update(StoredSession session, Entry entry, byte[] payload) {
    session.requireOpen();
    write(
        own(session, entry)
            .orElseThrow(() -> new ModelException(NOT_DONE, "entry " + entry + " is gone")),
        payload);
  }

  /** Changes an entry of any session, or deletes it; returns false if it is gone. */
  public final boolean change(Entry entry, Optional<byte[]> payload) {
    Optional<StoredEntry> found = find(entry);
    if (payload.isEmpty()) {
      return delete(found);
    }
    found.ifPresent(there -> write(there, payload.get()));
    return found.isPresent();
  }

  private void write(StoredEntry entry, byte[] payload) {
    entry.payload(payload);
    nextRevision();
    if (entry.isRevoked()) {
      List.copyOf(entry.waits()).forEach(StoredWait::entryRevoked);
    } else if (entry.wakeMark() != 0) {
      List.copyOf(entry.waits()).forEach(wait -> wait.entryWoken(entry.wakeMark()));
    }
    changed(entry.queue(), Detail.PAYLOADS);
  }

  /**
   * Removes an entry. The waits for the entry stay registered with their sessions until they are
   * notified, so that a wait whose event is lost still ends with its session.
   */
  private void drop(StoredEntry entry) {
    NavigableMap<Long, StoredEntry> entries = inOrder(entry.queue());
    entries.remove(entry.order());
    if (entries.isEmpty()) {
      queues.remove(entry.queue());
    }
    entry.session().entries().remove(entry);
    departed(entry);
    entry.waits().forEach(StoredWait::entryDeparted);
    changed(entry.queue(), Detail.NAMES);
  }

  public final Optional<StoredEntry> find(QueueName queue, String id) {
    for (StoredEntry entry : inOrder(queue).values()) {
      if (entry.id().equals(id)) {
        return Optional.of(entry);
      }
    }
    return Optional.empty();
  }

  /** Finds exactly this entry, and never a later entry with the same id. */
  private Optional<StoredEntry> find(Entry entry) {
    return Optional.ofNullable(inOrder(entry.queue()).get(entry.order()));
  }

  private Optional<StoredEntry> own(StoredSession session, Entry entry) {
    return find(entry).filter(found -> found.session() == session);
  }

  // ---- Waits

  /** Registers a wait and returns false, or returns true if the entry has already departed. */
  public final boolean await(StoredWait wait) {
    Optional<StoredEntry> entry = find(wait.entry());
    if (entry.isEmpty()) {
      return true;
    }
    wait.session().requireOpen();
    entry.get().waits().add(wait);
    wait.session().waits().add(wait);
    if (entry.get().isRevoked()) {
      wait.entryRevoked();
    } else if (entry.get().wakeMark() != 0) {
      wait.entryWoken(entry.get().wakeMark());
    }
    return false;
  }

  public final void forget(StoredWait wait) {
    find(wait.entry()).ifPresent(entry -> entry.waits().remove(wait));
    wait.session().waits().remove(wait);
  }

  // ---- Cells

  /**
   * Writes cells, with or without a session. If there is a guard, the write is applied only if the
   * guard is an existing entry of the session.
   */
  public final WriteOutcome write(
      Optional<StoredSession> session, Optional<Entry> guard, List<Mutation> writes) {
    requireWellFormed(writes, session.isPresent());
    if (guard.isEmpty()) {
      session.ifPresent(StoredSession::requireOpen);
    } else if (session.flatMap(owner -> own(owner, guard.get())).isEmpty()) {
      return new WriteOutcome.HolderGone();
    }
    Optional<WriteOutcome.Mismatch> mismatch = cells.firstMismatch(writes);
    if (mismatch.isPresent()) {
      return mismatch.get();
    }
    return new WriteOutcome.Applied(cells.apply(writes, nextRevision(), session));
  }

  private static void requireWellFormed(List<Mutation> writes, boolean bySession) {
    long keys = writes.stream().map(Mutation::key).distinct().count();
    if (keys == 0 || keys > MAX_WRITES || keys < writes.size()) {
      throw new ModelException(
          REFUSED,
          String.format(
              "an atomic write has 1 to %d cells, none of them twice, but this one has %d writes to"
                  + " %d cells",
              MAX_WRITES, writes.size(), keys));
    }
    if (!bySession && writes.stream().anyMatch(Mutation::ephemeral)) {
      throw new ModelException(REFUSED, "an ephemeral cell is written by a session only");
    }
  }
}

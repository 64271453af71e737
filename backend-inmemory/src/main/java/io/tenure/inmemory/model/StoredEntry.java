package io.tenure.inmemory.model;

import io.tenure.spi.Detail;
import io.tenure.spi.Entry;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.QueueName;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/** An entry as the store keeps it. */
public final class StoredEntry {
  private final QueueName queue;
  private final EntrySpec spec;
  private final long order;
  private final long revision;
  private final StoredSession session;
  private final Set<StoredWait> waits = new LinkedHashSet<>();
  private byte[] payload;

  StoredEntry(QueueName queue, EntrySpec spec, long order, long revision, StoredSession session) {
    this.queue = queue;
    this.spec = spec;
    this.order = order;
    this.revision = revision;
    this.session = session;
    this.payload = spec.payload();
  }

  public QueueName queue() {
    return queue;
  }

  public String id() {
    return spec.id();
  }

  public String kind() {
    return spec.kind();
  }

  /**
   * Returns the entry's position in the queue. It is kept apart from the revision, because the two
   * differ in some stores.
   */
  public long order() {
    return order;
  }

  /** Returns the revision at which the entry was created, which is part of its owner's token. */
  public long revision() {
    return revision;
  }

  public StoredSession session() {
    return session;
  }

  Set<StoredWait> waits() {
    return waits;
  }

  void payload(byte[] newPayload) {
    payload = newPayload.clone();
  }

  long wakeMark() {
    return EntrySpec.wakeMark(payload);
  }

  boolean isRevoked() {
    return EntrySpec.isRevoked(payload);
  }

  /**
   * Returns the entry as it appears in a view with this detail. Fields that some real stores omit
   * are left out.
   */
  Entry show(Detail detail) {
    return detail == Detail.PAYLOADS
        ? entry(revision, Optional.of(payload.clone()))
        : entry(0, Optional.empty());
  }

  /** Returns the entry as its owner sees it, which includes the revision. */
  Entry asOwn() {
    return entry(revision, Optional.empty());
  }

  /**
   * Hashes the order, which is cheaper than the identity hash that the JVM would have to generate.
   */
  @Override
  public int hashCode() {
    return Long.hashCode(order);
  }

  private Entry entry(long shownRevision, Optional<byte[]> shownPayload) {
    return new Entry(queue, spec.id(), spec.kind(), order, shownRevision, "", shownPayload);
  }
}

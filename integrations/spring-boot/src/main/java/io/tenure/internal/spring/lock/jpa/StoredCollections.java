package io.tenure.internal.spring.lock.jpa;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Gatherers;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.collection.CollectionPersister;

/// Reads the rows of loaded collections into copies, in batches of one role. The copies belong to
/// the caller's session, so that their elements are the entities that it has.
final class StoredCollections {
  private final PersistenceContext context;
  private final LoadQueryInfluencers influencers;
  private final IdentityHashMap<LoadedCollection, PersistentCollection<?>> copies =
      new IdentityHashMap<>();

  private StoredCollections(SessionImplementor session) {
    this.context = session.getPersistenceContextInternal();
    this.influencers = session.getLoadQueryInfluencers();
  }

  static StoredCollections read(SessionImplementor session, List<LoadedCollection> collections) {
    StoredCollections stored = new StoredCollections(session);
    collections.stream()
        .collect(groupingBy(LoadedCollection::name, LinkedHashMap::new, toList()))
        .values()
        .stream()
        .flatMap(ofRole -> ofRole.stream().gather(Gatherers.windowFixed(StoredRows.BATCH_SIZE)))
        .forEach(stored::readOfOneRole);
    return stored;
  }

  PersistentCollection<?> of(LoadedCollection collection) {
    return requireNonNull(copies.get(collection));
  }

  private void readOfOneRole(List<LoadedCollection> collections) {
    if (collections.size() <= StoredRows.FEW) {
      collections.forEach(collection -> load(List.of(collection)));
      return;
    }
    int usualBatchSize = influencers.getBatchSize();
    influencers.setBatchSize(collections.size());
    try {
      load(collections);
    } finally {
      influencers.setBatchSize(usualBatchSize);
      cleanBatchQueue();
    }
  }

  private void load(List<LoadedCollection> batch) {
    batch.forEach(collection -> copies.put(collection, collection.newLazyCollection()));
    try {
      batch.forEach(collection -> collection.giveKeyTo(of(collection)));
      batch.forEach(collection -> of(collection).forceInitialization());
    } finally {
      batch.forEach(collection -> collection.takeKeyFrom(of(collection)));
    }
  }

  /// Hibernate has also queued the lazy collections of new elements. Without a batch size it would
  /// leave them there if the second-level cache fills them, and the next batch would fail.
  private void cleanBatchQueue() {
    context.forEachCollectionEntry(
        (_, entry) -> {
          CollectionPersister role = entry.getLoadedPersister();
          if (role != null && !influencers.effectivelyBatchLoadable(role)) {
            context.getBatchFetchQueue().removeBatchLoadableCollection(entry);
          }
        },
        /* concurrent= */ false);
  }
}

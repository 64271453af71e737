package io.tenure.internal.spring.lock.jpa;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.util.CollectionUtils;

/// Lists and matches the elements of one mapped collection.
final class Elements {
  /// @param key the index, or what tells most elements apart without comparing them
  record Element(@Nullable Object key, @Nullable Object value) {}

  final Type type;

  private final CollectionPersister persister;
  private final SessionFactoryImplementor factory;

  Elements(CollectionPersister persister, Type type) {
    this.persister = persister;
    this.factory = persister.getFactory();
    this.type = type;
  }

  /// Returns what a collection, a map, an array or Hibernate's snapshot of one contains.
  static Stream<?> valuesIn(@Nullable Object container) {
    return switch (container) {
      case null -> Stream.empty();
      case Map<?, ?> map -> map.values().stream();
      case Collection<?> all -> all.stream();
      case PersistentCollection<?> array -> valuesIn(array.getValue());
      default -> CollectionUtils.arrayToList(container).stream();
    };
  }

  /// Returns the very elements of a container.
  List<Element> in(Object container) {
    List<Element> elements = new ArrayList<>();
    if (container instanceof Map<?, ?> map) {
      map.forEach((index, value) -> elements.add(element(index, value)));
    } else {
      valuesIn(container).forEachOrdered(value -> elements.add(element(elements.size(), value)));
    }
    return elements;
  }

  /// Returns elements that later changes to a mutable value do not reach.
  List<Element> copyOf(PersistentCollection<?> collection) {
    return in(collection.getSnapshot(persister));
  }

  private Element element(@Nullable Object index, @Nullable Object value) {
    if (persister.hasIndex()) {
      return new Element(index, value);
    }
    if (type.isEntityType() && value != null) {
      return new Element(factory.getPersistenceUnitUtil().getIdentifier(value), value);
    }
    return switch (value) {
      case String text -> new Element(text.stripTrailing(), value);
      case Integer _, Long _, UUID _, Enum<?> _ -> new Element(value, value);
      case null, default -> new Element(null, value);
    };
  }

  /// Ignores the order, unless the collection has an index.
  boolean match(List<Element> old, List<Element> now, Values values) {
    if (old.size() != now.size()) {
      return false;
    }
    Pool pool = new Pool(old, values);
    return now.stream().allMatch(element -> pool.take(element).isPresent());
  }

  Pool pool(List<Element> elements, Values values) {
    return new Pool(elements, values);
  }

  /// Elements of which each can be matched once.
  final class Pool {
    private final Map<@Nullable Object, List<Element>> byKey = new HashMap<>();
    private final Values values;

    private Pool(List<Element> elements, Values values) {
      this.values = values;
      elements.forEach(it -> byKey.computeIfAbsent(it.key(), _ -> new ArrayList<>()).add(it));
    }

    /// Removes and returns an element that is the same as the given one.
    Optional<Element> take(Element wanted) {
      List<Element> candidates = byKey.getOrDefault(wanted.key(), List.of());
      for (int i = 0; i < candidates.size(); i++) {
        if (values.isSame(type, candidates.get(i).value(), wanted.value())) {
          return Optional.of(candidates.remove(i));
        }
      }
      return Optional.empty();
    }

    List<Element> rest() {
      return byKey.values().stream().flatMap(List::stream).toList();
    }
  }
}

package io.tenure.internal.spring.lock;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** Inspects the values of entities' properties. */
final class Values {
  private Values() {}

  /** A property of an entity or of one of its embeddables. */
  record Part(Type type, Object value) {}

  /** Returns the properties that have a value, with embeddables replaced by their properties. */
  static Stream<Part> parts(Type[] types, Object[] values) {
    return IntStream.range(0, types.length)
        .filter(index -> values[index] != null && !isPlaceholder(values[index]))
        .boxed()
        .flatMap(index ->
            types[index] instanceof ComponentType embedded
                ? parts(embedded.getSubtypes(), embedded.getPropertyValues(values[index]))
                : Stream.of(new Part(types[index], values[index])));
  }

  /** Returns whether a value can change in place. Entities and collections do not count. */
  static boolean isMutable(Type type, @Nullable Object value) {
    return value != null && !isPlaceholder(value) && type.isMutable() && !type.isAssociationType();
  }

  /**
   * Returns whether a value stands for a lazy attribute or a back reference. Hibernate's constants
   * for those have anonymous classes. That of back references is internal, and moves between
   * versions.
   */
  static boolean isPlaceholder(@Nullable Object value) {
    return value != null
        && value.getClass().getName().startsWith("org.hibernate.")
        && value.getClass().isAnonymousClass()
        && value.getClass().getSuperclass() == Object.class;
  }

  /** Compares two states of an entity, apart from its collections and lazy attributes. */
  static boolean differ(SessionImplementor session, Type[] types, Object[] before, Object[] after) {
    SessionFactoryImplementor factory = session.getFactory();
    return IntStream.range(0, types.length)
        .filter(i -> !types[i].isCollectionType())
        .filter(i -> !isPlaceholder(before[i]) && !isPlaceholder(after[i]))
        // A mutable value without equals would always seem to differ.
        .filter(i -> types[i].isSame(before[i], types[i].deepCopy(before[i], factory)))
        .anyMatch(i -> !types[i].isEqual(before[i], after[i], factory));
  }

  static Set<Object> identities(Stream<?> objects) {
    Set<Object> set = Collections.newSetFromMap(new IdentityHashMap<>());
    objects.forEach(set::add);
    return set;
  }
}

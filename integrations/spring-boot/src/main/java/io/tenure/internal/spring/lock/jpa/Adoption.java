package io.tenure.internal.spring.lock.jpa;

import java.lang.reflect.Modifier;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/// Makes the value of a copy, which belongs to another session, a value of this session.
///
/// @param isInPlace whether an own embeddable gets the new state, because the caller may hold it
record Adoption(SessionImplementor session, boolean isInPlace) {
  @Nullable Object of(Type type, @Nullable Object stored, @Nullable Object own) {
    if (type.isCollectionType()) {
      return own;
    }
    if (stored == null) {
      return null;
    }
    if (type instanceof ComponentType embedded) {
      return ofEmbeddable(embedded, stored, own);
    }
    return type.isAssociationType() ? ofEntity(stored) : stored;
  }

  private Object ofEntity(Object copy) {
    return session.internalLoad(
        session.bestGuessEntityName(copy),
        session.getFactory().getPersistenceUnitUtil().getIdentifier(copy),
        /* eager= */ Hibernate.isInitialized(copy),
        /* nullable= */ false);
  }

  private Object ofEmbeddable(ComponentType type, Object stored, @Nullable Object own) {
    Values values = Values.exact(session.getFactory());
    @Nullable Object[] parts = type.getPropertyValues(stored);
    Object[] owns = type.getPropertyValues(own);
    for (int i = 0; i < parts.length; i++) {
      Type part = type.getSubtypes()[i];
      parts[i] = values.isSame(part, owns[i], parts[i]) ? owns[i] : of(part, parts[i], owns[i]);
    }
    boolean keepsOwn =
        isInPlace
            && own != null
            && own.getClass() == stored.getClass()
            && hasMutators(own.getClass());
    return type.replacePropertyValues(keepsOwn ? own : stored, parts, session);
  }

  /// An embeddable without mutators may be a shared constant, which must not be overwritten.
  private static boolean hasMutators(Class<?> type) {
    int fixed = Modifier.PRIVATE | Modifier.STATIC;
    return !type.isRecord()
        && (Stream.of(type.getDeclaredFields())
                .anyMatch(field -> (field.getModifiers() & (fixed | Modifier.FINAL)) == 0)
            || Stream.of(type.getDeclaredMethods())
                .filter(method -> (method.getModifiers() & (fixed | Modifier.PROTECTED)) == 0)
                .filter(method -> !method.getName().contains("$"))
                .anyMatch(method -> method.getReturnType() == void.class));
  }
}

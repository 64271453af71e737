package io.tenure.internal.spring.lock.jpa;

import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/// What a call was given: its arguments, and what is directly inside a collection, an optional or a
/// record that is one. It looks into them only when it is asked, which needs a rival or a part.
final class Arguments {
  private final @Nullable Object[] values;
  private @Nullable Set<Object> passed;
  private @Nullable Set<Object> captured;

  Arguments(@Nullable Object... values) {
    this.values = values;
  }

  /// Leaves out what a lambda has captured, because its code runs under the lock.
  boolean contain(Object object) {
    if (passed == null) {
      passed = contentOf(values().filter(value -> !isLambda(value)));
    }
    return passed.contains(object);
  }

  boolean containOrCapture(Object object) {
    if (captured == null) {
      captured = contentOf(values().filter(Arguments::isLambda));
    }
    return captured.contains(object) || contain(object);
  }

  private Stream<Object> values() {
    return Arrays.stream(values).map(ObjectUtils::unwrapOptional).filter(Objects::nonNull);
  }

  private static boolean isLambda(Object value) {
    return value.getClass().isHidden()
        || (value.getClass().isAnonymousClass() && !(value instanceof Collection));
  }

  private static Set<Object> contentOf(Stream<Object> values) {
    return Values.identities(
        Values.loaded(values.filter(Hibernate::isInitialized).flatMap(Arguments::membersOf)));
  }

  private static Stream<?> membersOf(Object value) {
    if (value instanceof Record || isLambda(value)) {
      return Stream.of(value.getClass().getDeclaredFields())
          .filter(Field::trySetAccessible)
          .map(field -> ReflectionUtils.getField(field, value));
    }
    return Stream.concat(
        Stream.of(value), value instanceof Collection<?> many ? many.stream() : Stream.empty());
  }
}

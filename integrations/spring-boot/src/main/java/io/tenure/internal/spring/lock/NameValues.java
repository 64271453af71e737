package io.tenure.internal.spring.lock;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/** Turns the value of an expression into the texts that lock names are made of. */
final class NameValues {
  /** What {@link Object#toString} makes of an array or an object. */
  private static final Pattern HASHED =
      Pattern.compile("(\\[[A-Z]|;|[\\w$]\\.[A-Z][\\w$]*|\\$\\w+)@[0-9a-f]{1,8}\\b");

  private final String expression;
  private final Consumer<String> warnings;

  NameValues(String expression, Consumer<String> warnings) {
    this.expression = expression;
    this.warnings = warnings;
  }

  /**
   * Returns a text for each element of a collection or an array, or the text of a single value.
   *
   * @throws IllegalArgumentException if a value is null, or has no text that identifies it
   */
  List<String> texts(@Nullable Object value) {
    return texts(value, this::texts);
  }

  private List<String> texts(
      @Nullable Object value, Function<@Nullable Object, List<String>> ofElement) {
    if (value == null) {
      throw new IllegalArgumentException(expression + " is null");
    }
    if (value instanceof byte[] || value instanceof char[]) {
      throw withoutText(value);
    }
    Object values =
        value.getClass().isArray() ? Arrays.asList(ObjectUtils.toObjectArray(value)) : value;
    return values instanceof Collection<?> several
        ? several.stream().flatMap(element -> ofElement.apply(element).stream()).toList()
        : textsOfOne(value);
  }

  /** Like {@link #texts(Object)}, but skips the elements that it would refuse. */
  List<String> textsOfNamed(@Nullable Object value, Runnable onSkipped) {
    try {
      return texts(value, element -> textsOfNamed(element, onSkipped));
    } catch (IllegalArgumentException e) {
      onSkipped.run();
      return List.of();
    }
  }

  /** Keeps a text with a hash code, because replicas with an older version take only that. */
  private List<String> textsOfOne(Object value) {
    String text = value.toString();
    if (isIdentity(value, text)) {
      throw withoutText(value);
    }
    if (!(value instanceof CharSequence) && HASHED.matcher(text).find()) {
      warnings.accept(
          "the text of %s, a %s, contains a hash code, which may differ between equal values and between replicas: name a field of the value instead"
              .formatted(expression, value.getClass().getTypeName()));
    }
    if (unboxedText(value).filter(unboxed -> !unboxed.equals(text)).isPresent()) {
      warnings.accept(
          "%s has the value class %s in its boxed form, as in a list or a nullable parameter, whose text differs from that of a plain parameter, so equal values can get different locks: let its toString() return the text of its value"
              .formatted(expression, value.getClass().getTypeName()));
    }
    Optional<String> stable =
        text.startsWith(value.getClass().getName() + "@") && HASHED.matcher(text).find()
            ? FieldText.of(value)
            : Optional.empty();
    return stable.map(second -> List.of(text, second)).orElse(List.of(text));
  }

  /** Returns the text of what Kotlin passes in place of an instance of a value class. */
  private static Optional<String> unboxedText(Object value) {
    return Optional.of(value.getClass())
        .filter(KotlinDetector::isInlineClass)
        .map(type -> ReflectionUtils.findMethod(type, "unbox-impl"))
        .filter(Method::trySetAccessible)
        .map(unbox -> String.valueOf(ReflectionUtils.invokeMethod(unbox, value)));
  }

  private IllegalArgumentException withoutText(Object value) {
    return new IllegalArgumentException(
        "%s is a %s, which has no toString(), so equal values would get different locks: name a field of the value, or convert it to text"
            .formatted(expression, value.getClass().getTypeName()));
  }

  /** Returns whether the text of the value as a whole is the same in every call. */
  static boolean isStable(@Nullable Object value) {
    return value != null && !showsIdentity(value.toString(), value);
  }

  /** A collection with its own {@code toString} may not show the texts of its elements. */
  private static boolean showsIdentity(String whole, Object value) {
    String text = value.toString();
    return (isIdentity(value, text) && whole.contains(text))
        || (value instanceof Collection<?> several
            && several.stream()
                .anyMatch(element -> element != null && showsIdentity(whole, element)));
  }

  private static boolean isIdentity(Object value, String text) {
    return text.indexOf('@') >= 0
        && text.equals(
            value.getClass().getName() + "@" + Integer.toHexString(System.identityHashCode(value)));
  }
}

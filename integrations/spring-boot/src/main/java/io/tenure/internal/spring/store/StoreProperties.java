package io.tenure.internal.spring.store;

import io.tenure.internal.address.Placeholders;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/** The properties that choose where a store keeps the locks. The client checks the namespace. */
public record StoreProperties(String prefix, List<String> names) {
  public static final StoreProperties TENURE =
      new StoreProperties("tenure.", List.of("store", "schema"));

  public static final StoreProperties DATABASE =
      new StoreProperties(
          "spring.datasource.",
          List.of(
              "url",
              "hikari.jdbc-url",
              "hikari.catalog",
              "hikari.schema",
              "hikari.connection-init-sql",
              "hikari.data-source-properties.current-schema"));

  public static final StoreProperties REDIS =
      new StoreProperties(
          "spring.data.redis.",
          List.of("url", "host", "sentinel.master", "sentinel.nodes", "cluster.nodes"));

  /** Spring Boot 4 ignores the properties of Spring Boot 3, and the other way round. */
  public static StoreProperties mongo(ApplicationContext context) {
    boolean isBoot3 =
        ClassUtils.isPresent(
            "org.springframework.boot.autoconfigure.mongo.MongoProperties",
            context.getClassLoader());
    return new StoreProperties(
        isBoot3 ? "spring.data.mongodb." : "spring.mongodb.", List.of("uri", "host", "database"));
  }

  public void reportPlaceholders(ApplicationContext context, Consumer<String> warnings) {
    for (String name : names) {
      value(context, prefix + name)
          .flatMap(text -> Placeholders.warning(prefix + name, text))
          .ifPresent(warnings);
    }
  }

  boolean isAnySet(ApplicationContext context) {
    return names.stream().anyMatch(name -> value(context, prefix + name).isPresent());
  }

  /** Returns a property unless it is blank. A placeholder that has no value stays in the text. */
  static Optional<String> value(ApplicationContext context, String name) {
    try {
      String value =
          Binder.get(context.getEnvironment()).bind(name, String.class).orElseGet(() -> "");
      return Optional.of(value.strip()).filter(text -> !text.isEmpty());
    } catch (BindException e) {
      // Spring reports this itself if the application uses the property.
      return Optional.empty();
    }
  }
}

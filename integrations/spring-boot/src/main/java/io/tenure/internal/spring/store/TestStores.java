package io.tenure.internal.spring.store;

import io.tenure.inmemory.InMemoryBackend;
import io.tenure.spi.Backend;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;

/**
 * Provides the store of a test whose database is in memory. Outside tests such a database is
 * refused, because Spring Boot falls back to it if a URL is missing, and every replica would lead.
 */
public final class TestStores {
  /** The name of a bean that exists only under Spring's test framework. */
  public static final String MARKER = "tenureUnderTest";

  private static final Pattern IN_MEMORY =
      Pattern.compile("(?i)jdbc:(h2:mem:|hsqldb:mem:|derby:memory:|sqlite:.*memory)");

  /** Contexts that share a database share a store, because its guard remembers their tokens. */
  private static final Map<String, Backend> BY_DATABASE = new ConcurrentHashMap<>();

  private TestStores() {}

  public static Optional<Backend> find(BeanFactory beans, DataSource source) {
    if (!beans.containsBean(MARKER)) {
      return Optional.empty();
    }
    try (Connection connection = source.getConnection()) {
      return Optional.ofNullable(connection.getMetaData().getURL())
          .filter(url -> IN_MEMORY.matcher(url).lookingAt())
          .map(url -> BY_DATABASE.computeIfAbsent(url, any -> InMemoryBackend.create()));
    } catch (SQLException e) {
      // A database that is down is not in memory.
      return Optional.empty();
    }
  }
}

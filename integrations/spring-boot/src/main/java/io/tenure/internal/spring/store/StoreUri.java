package io.tenure.internal.spring.store;

import io.tenure.spi.Backend;
import io.tenure.spi.StoreAccess;
import io.tenure.spi.StoreAddress;
import io.tenure.spi.StoreProvider;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Creates the backend for the URI in {@code tenure.store}. */
public final class StoreUri {
  private static final String SETTING = "tenure.store";
  private static final String OTHERWISE =
      "; for TLS and ACLs define a bean of type " + Backend.class.getName() + " instead";

  private StoreUri() {}

  /** The properties that apply only to SQL databases. */
  public record Database(Optional<String> schema, Optional<Duration> pollEvery) {
    static final Database NONE = new Database(Optional.empty(), Optional.empty());
  }

  private record Access(Optional<String> user, Optional<String> password, Database database)
      implements StoreAccess {
    /**
     * Returns the schema as a quoted SQL identifier, which is the form that the PostgreSQL backend
     * expects.
     */
    @Override
    public Optional<String> root() {
      return database.schema().map(name -> '"' + name.replace("\"", "\"\"") + '"');
    }

    @Override
    public Optional<Duration> pollEvery() {
      return database.pollEvery();
    }

    @Override
    public String toString() {
      return "Access";
    }
  }

  static Backend backend(
      @Nullable String uri, @Nullable String username, @Nullable String password) {
    return backend(uri, username, password, Database.NONE);
  }

  public static Backend backend(
      @Nullable String uri,
      @Nullable String username,
      @Nullable String password,
      Database database) {
    if (uri == null || uri.isBlank()) {
      throw new IllegalArgumentException(
          SETTING
              + " is not set: set it to etcd://host:port or the URI of another store"
              + OTHERWISE);
    }
    StoreAddress store = StoreAddress.parseConfidential(SETTING, uri, remedyForCredentials(uri));
    StoreProvider provider = store.provider().orElseThrow(() -> missing(store, uri));
    switch (provider.login()) {
      case USER ->
          refuse(
              (username == null) != (password == null) && !provider.hasLoginInAddress(),
              provider.scheme() + " needs both tenure.username and tenure.password");
      case TOKEN ->
          refuse(
              username != null, provider.scheme() + " has no users: tenure.password is its token");
      case NONE ->
          refuse(
              username != null || password != null,
              provider.scheme() + " uses neither tenure.username nor tenure.password");
    }
    if (!provider.scheme().startsWith("postgres")) {
      refuseSettings(database, provider.scheme());
    }
    return store.connect(
        new Access(Optional.ofNullable(username), Optional.ofNullable(password), database));
  }

  private static void refuseSettings(Database database, String scheme) {
    boolean hasSchemas = scheme.equals("mysql") || scheme.equals("mariadb");
    if (database.pollEvery().isPresent() || (database.schema().isPresent() && !hasSchemas)) {
      throw new IllegalArgumentException(
          "tenure.schema and tenure.poll-every are settings of PostgreSQL, and tenure.schema also of MySQL and MariaDB, but the store is "
              + scheme);
    }
  }

  /**
   * Returns the advice for a URI that is refused because it contains credentials. The backends for
   * PostgreSQL, MySQL, MariaDB and Redis accept credentials in the URI, so for those stores a
   * refusal means that the backend is missing from the class path.
   */
  private static String remedyForCredentials(String uri) {
    if (uri.contains("postgres")) {
      return "for PostgreSQL, add the dependency io.tenure:tenure-backend-postgresql";
    }
    if (uri.contains("mysql:") || uri.contains("mariadb:")) {
      return "for MySQL and MariaDB, add the dependency io.tenure:tenure-backend-jdbc";
    }
    if (uri.strip().startsWith("redis")) {
      return "for Redis, add the dependency io.tenure:tenure-backend-redis";
    }
    return "set tenure.username and tenure.password";
  }

  private static IllegalArgumentException missing(StoreAddress store, String uri) {
    IllegalArgumentException unknown = store.unknown(any -> true);
    boolean hasNoHost = store.scheme().equals("memory") || store.scheme().equals("sqlite");
    if (!hasNoHost && !uri.contains("://")) {
      return unknown;
    }
    String artifact =
        switch (store.scheme()) {
          case "memory" -> "inmemory";
          case "postgres" -> "postgresql";
          case "mysql", "mariadb", "sqlite" -> "jdbc";
          case "rediss" -> "redis";
          default -> store.scheme();
        };
    return new IllegalArgumentException(
        unknown.getMessage()
            + "; for another store that Tenure supports add the dependency"
            + " io.tenure:tenure-backend-"
            + artifact);
  }

  private static void refuse(boolean wrong, String why) {
    if (wrong) {
      throw new IllegalArgumentException(why + OTHERWISE);
    }
  }
}

package io.tenure.internal.spring.store;

import io.tenure.internal.support.Artifacts;
import io.tenure.spi.Backend;
import io.tenure.spi.StoreAccess;
import io.tenure.spi.StoreAddress;
import io.tenure.spi.StoreProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/** Creates the backend for the URI in {@code tenure.store}. */
public final class StoreUri {
  private static final String SETTING = "tenure.store";
  private static final String OTHERWISE =
      "; for further settings define a bean of type " + Backend.class.getName() + " instead";

  private StoreUri() {}

  /**
   * The properties that apply to a store, other than its address and login.
   *
   * @param tls has only the settings for TLS
   */
  public record Settings(
      Optional<String> schema,
      Optional<Duration> pollEvery,
      boolean allowsTwoHolders,
      StoreAccess tls) {
    static final Settings NONE =
        new Settings(Optional.empty(), Optional.empty(), false, StoreAccess.NONE);

    Settings with(StoreAccess other) {
      return new Settings(schema, pollEvery, allowsTwoHolders, other);
    }
  }

  private record Access(Optional<String> user, Optional<String> password, Settings settings)
      implements StoreAccess {
    /**
     * Returns the schema as a quoted SQL identifier, which is the form that the PostgreSQL backend
     * expects.
     */
    @Override
    public Optional<String> root() {
      return settings.schema().map(name -> '"' + name.replace("\"", "\"\"") + '"');
    }

    @Override
    public Optional<Duration> pollEvery() {
      return settings.pollEvery();
    }

    @Override
    public boolean allowsTwoHoldersAfterDataLoss() {
      return settings.allowsTwoHolders();
    }

    @Override
    public boolean tls() {
      return settings.tls().tls();
    }

    @Override
    public Optional<Path> trust() {
      return settings.tls().trust();
    }

    @Override
    public Optional<Path> certificate() {
      return settings.tls().certificate();
    }

    @Override
    public Optional<Path> key() {
      return settings.tls().key();
    }

    @Override
    public String toString() {
      return "Access";
    }
  }

  static Backend backend(String uri, @Nullable String username, @Nullable String password) {
    return backend(uri, username, password, Settings.NONE);
  }

  public static Backend backend(
      String uri, @Nullable String username, @Nullable String password, Settings settings) {
    StoreAddress store = StoreAddress.parseConfidential(SETTING, uri, remedyForCredentials(uri));
    StoreProvider provider = store.provider().orElseThrow(() -> missing(store, uri));
    switch (provider.login()) {
      case USER ->
          refuse(
              (username == null) != (password == null)
                  && !provider.hasLoginInAddress()
                  && !store.hasLogin(),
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
      refuseSettings(settings, provider.scheme());
    }
    return store.connect(
        new Access(Optional.ofNullable(username), Optional.ofNullable(password), settings));
  }

  /** Returns the schemes of the stores on the class path that several replicas can share. */
  public static List<String> schemes() {
    return ServiceLoader.load(StoreProvider.class, StoreProvider.class.getClassLoader()).stream()
        .map(ServiceLoader.Provider::get)
        .filter(StoreProvider::isShared)
        .map(provider -> provider.scheme() + "://")
        .sorted()
        .toList();
  }

  private static void refuseSettings(Settings settings, String scheme) {
    boolean hasSchemas = scheme.equals("mysql") || scheme.equals("mariadb");
    if (settings.pollEvery().isPresent() || (settings.schema().isPresent() && !hasSchemas)) {
      throw new IllegalArgumentException(
          "tenure.schema and tenure.poll-every are settings of PostgreSQL, and tenure.schema also of MySQL and MariaDB, but the store is "
              + scheme);
    }
  }

  /**
   * Returns the advice for a URI that is refused because it contains credentials. Every store with
   * a login accepts it in the URI, so a refusal usually means that the backend is missing.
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
    return Artifacts.ofScheme(uri.strip().split(":", 2)[0])
        .filter(artifact -> uri.strip().matches("(?s)(etcd|zookeeper|consul|kubernetes):.*"))
        .map(artifact -> "for this store, add the dependency " + artifact)
        .orElse("set tenure.username and tenure.password");
  }

  private static IllegalArgumentException missing(StoreAddress store, String uri) {
    IllegalArgumentException unknown = store.unknown(any -> true);
    boolean hasNoHost = store.scheme().equals("memory") || store.scheme().equals("sqlite");
    if (!hasNoHost && !uri.contains("://")) {
      return unknown;
    }
    return Artifacts.ofScheme(store.scheme())
        .map(artifact -> unknown.getMessage() + "; for this store add the dependency " + artifact)
        .map(IllegalArgumentException::new)
        .orElse(unknown);
  }

  private static void refuse(boolean wrong, String why) {
    if (wrong) {
      throw new IllegalArgumentException(why + OTHERWISE);
    }
  }
}

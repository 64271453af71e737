package io.tenure.spring;

import io.tenure.ClientBuilder;
import io.tenure.spi.Backend;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties {@code tenure.*}. What is not set keeps the default of {@link ClientBuilder}.
 *
 * @param store where the leases are kept: {@code etcd://host:port,host:port}, {@code
 *     zookeeper://host:port,host:port}, {@code consul://host:port}, {@code
 *     postgresql://host:port/database} or {@code memory:}; by default the application's database,
 *     if it is PostgreSQL and {@code tenure-backend-postgresql} is there
 * @param username the user of etcd or PostgreSQL
 * @param password the user's password, or the token of Consul
 * @param schema the schema of Tenure's tables in PostgreSQL
 * @param pollEvery how often waiting clients read PostgreSQL's tables instead of listening
 * @param namespace the prefix of all names
 * @param candidate how others see this replica
 * @param metadata what else others can read about it
 * @param leaseTtl how long the store keeps a session that sends no renewal
 * @param safetyMargin how much earlier this client ends a lease
 * @param renewEvery the pause between two renewals
 * @param requestTimeout after which an unanswered request has an unknown outcome
 */
@ConfigurationProperties("tenure")
record TenureProperties(
    @Nullable String store,
    @Nullable String username,
    @Nullable String password,
    @Nullable String schema,
    @Nullable Duration pollEvery,
    @Nullable String namespace,
    @Nullable String candidate,
    @DefaultValue Map<String, String> metadata,
    @Nullable Duration leaseTtl,
    @Nullable Duration safetyMargin,
    @Nullable Duration renewEvery,
    @Nullable Duration requestTimeout) {
  void applyTo(ClientBuilder builder) {
    set(namespace, builder::namespace);
    set(candidate, builder::candidate);
    builder.metadata(metadata);
    set(leaseTtl, builder::leaseTtl);
    set(safetyMargin, builder::safetyMargin);
    set(renewEvery, builder::renewEvery);
    set(requestTimeout, builder::requestTimeout);
  }

  /** Whether nothing is said about a store. */
  boolean hasNoStore() {
    return (store == null || store.isBlank()) && username == null && password == null;
  }

  Backend backend() {
    return StoreUri.backend(store, username, password, database());
  }

  StoreUri.Database database() {
    return new StoreUri.Database(
        Optional.ofNullable(schema).filter(name -> !name.isEmpty()),
        Optional.ofNullable(pollEvery));
  }

  /** Leaves out the store, whose address may contain a password. */
  @Override
  public String toString() {
    return "TenureProperties[" + namespace + "]";
  }

  private static <T> void set(@Nullable T value, Consumer<T> setting) {
    if (value != null) {
      setting.accept(value);
    }
  }
}

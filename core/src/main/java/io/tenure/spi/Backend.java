package io.tenure.spi;

import java.util.Objects;
import java.util.Optional;

/**
 * Describes a store and how to connect to it. Each client opens its own {@link StoreConnection}.
 *
 * <p>A backend holds no open resources, does no I/O and need not be closed. It is thread-safe, and
 * any number of clients may share it.
 */
public interface Backend {
  /**
   * Creates the backend for the address of any store whose artifact is on the class path or module
   * path. The address means the same as in {@code tenure.store} and {@code TENURE_STORE}. This
   * method does not connect to the store yet.
   *
   * <pre>{@code
   * Backend backend = Backend.connect(System.getenv("TENURE_STORE"));
   * }</pre>
   *
   * @param address such as {@code postgresql://app:secret@db/app}, {@code redis://cache}, {@code
   *     etcd://app:secret@etcd-1,etcd-2?trust=ca.pem} or {@code sqlite:tenure.db}. The token of
   *     Consul or Kubernetes takes the place of the password, as in {@code consul://:token@agent}.
   *     The parameters {@code trust}, {@code certificate} and {@code key} name PEM files and turn
   *     TLS on, as {@code tls=true} does. Except on the SQL databases, {@code root} sets the
   *     builder's root
   * @return the backend
   * @throws IllegalArgumentException if the address is malformed, or the store's artifact is
   *     missing. The message contains no password
   */
  static Backend connect(String address) {
    Objects.requireNonNull(address, "the store's address is null: is its variable set?");
    Backend backend =
        StoreAddress.parseConfidential("the address", address, "pass them to the backend's builder")
            .connect(StoreAccess.NONE);
    StoreAddress.warnAboutPlaceholders(address);
    return backend;
  }

  /**
   * Returns the store's properties and limits, such as the range of TTLs that it accepts.
   *
   * @return the traits
   */
  Traits traits();

  /**
   * Says where the locks are, as far as that is known without I/O. Each client logs this text at
   * its start, so it must leave out the login. Its format may change.
   *
   * @return the servers, and the root or database on them; empty by default
   */
  default Optional<String> describeLocation() {
    return Optional.empty();
  }

  /**
   * Tells whether a session can {@linkplain StoreSession#enqueueAll join} 64 queues in one write
   * instead of 16. Such a write may be slow beside busy locks, and may delay unrelated ones. Only
   * the lists of Spring's {@code @WithLock} make use of that, and {@code lockAll} has one limit on
   * all stores.
   *
   * @return false by default
   */
  default boolean takesLargeBatches() {
    return false;
  }

  /**
   * Opens the connection of one client. Does no blocking I/O: if the store is down, the first
   * request fails.
   *
   * @param spec the client's settings
   * @return a new connection, which the client closes
   * @throws IllegalArgumentException if the store's settings contradict {@code spec}; the message
   *     explains why
   */
  StoreConnection open(ClientSpec spec);
}

package io.tenure.spi;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * What a user has set for the clients of a store, besides its address. Everything is optional.
 *
 * <p>Implementations must not print the password. Later versions may add methods.
 */
public interface StoreAccess {
  /** Nothing is set. */
  StoreAccess NONE = new StoreAccess() {};

  /**
   * Returns the path of all keys.
   *
   * @return the path, or empty for the backend's default
   */
  default Optional<String> root() {
    return Optional.empty();
  }

  /**
   * Returns the user's name.
   *
   * @return the name; without a password only if {@link StoreProvider#hasLoginInAddress} is true
   */
  default Optional<String> user() {
    return Optional.empty();
  }

  /**
   * Returns the user's password, or the token of a store without users.
   *
   * @return the secret
   */
  default Optional<String> password() {
    return Optional.empty();
  }

  /**
   * Tells whether to speak TLS.
   *
   * @return false if only the address decides
   */
  default boolean tls() {
    return false;
  }

  /**
   * Returns the authorities to trust. See {@link PemFiles}.
   *
   * @return a PEM file, or empty for those of the JVM
   */
  default Optional<Path> trust() {
    return Optional.empty();
  }

  /**
   * Returns the client certificate.
   *
   * @return a PEM file with the certificate and its chain; only together with a key
   */
  default Optional<Path> certificate() {
    return Optional.empty();
  }

  /**
   * Returns the key of the client certificate.
   *
   * @return a PEM file, which may be that of the certificate
   */
  default Optional<Path> key() {
    return Optional.empty();
  }

  /**
   * Returns how often waiting clients read the store instead of listening for notifications.
   *
   * @return the interval, or empty for notifications; only PostgreSQL uses it
   */
  default Optional<Duration> pollEvery() {
    return Optional.empty();
  }
}

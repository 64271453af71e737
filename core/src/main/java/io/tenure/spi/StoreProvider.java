package io.tenure.spi;

/**
 * Creates backends from the addresses that users write in settings, such as {@code
 * etcd://host:2379}.
 *
 * <p>{@link StoreAddress} finds it with {@link java.util.ServiceLoader}, so an implementation is a
 * public class with a public constructor without parameters, named in {@code
 * META-INF/services/io.tenure.spi.StoreProvider}. Thread-safe.
 */
public interface StoreProvider {
  /** What a store asks of its clients. */
  enum Login {
    /** Nothing. */
    NONE,
    /** A user and a password, if it was set up so. */
    USER,
    /** Only a secret, if it was set up so, which {@link StoreAccess#password} returns. */
    TOKEN
  }

  /**
   * Returns the first part of the store's URIs.
   *
   * @return in lower case, such as {@code etcd}
   */
  String scheme();

  /**
   * Tells how clients log in.
   *
   * @return what the store asks for
   */
  Login login();

  /**
   * Tells whether the store's addresses usually contain the login, as a database's do. The user and
   * the password are then optional, and each may come from the address or from the settings.
   *
   * @return false by default
   */
  default boolean hasLoginInAddress() {
    return false;
  }

  /**
   * Tells whether other processes can use the same store.
   *
   * @return false for a store in this process's memory
   */
  default boolean isShared() {
    return true;
  }

  /**
   * Creates a backend. Reads the files that are set, and does no other I/O.
   *
   * @param address what follows {@code scheme://}, without blanks around it; may be empty
   * @param access what else is set; only what {@link #login} asks for
   * @return the backend
   * @throws IllegalArgumentException if a setting is wrong; the message says what is allowed, and
   *     does not repeat the address, which may contain a secret
   */
  Backend connect(String address, StoreAccess access);
}

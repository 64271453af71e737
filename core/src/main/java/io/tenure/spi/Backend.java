package io.tenure.spi;

/**
 * Describes a store and how to connect to it. Each client opens its own {@link StoreConnection}.
 *
 * <p>A backend holds no open resources, does no I/O and need not be closed. It is thread-safe, and
 * any number of clients may share it.
 */
public interface Backend {
  /**
   * Returns the store's properties and limits, such as the range of TTLs that it accepts.
   *
   * @return the traits
   */
  Traits traits();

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

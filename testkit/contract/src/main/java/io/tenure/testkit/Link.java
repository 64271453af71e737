package io.tenure.testkit;

import io.tenure.spi.Backend;

/** One client's connection to the store, which a test can cut and restore. */
public interface Link extends AutoCloseable {
  /**
   * Returns the backend at the client's end.
   *
   * @return the same backend on every call
   */
  Backend backend();

  /**
   * Cuts the connection: nothing is delivered any more in either direction, and neither end is
   * notified.
   */
  void cut();

  /** Restores the connection. */
  void heal();

  /** Frees the link's own resources. */
  @Override
  void close();

  /**
   * Creates a link to a backend whose sessions live only by the client's heartbeats, so that
   * dropping the client's calls is equivalent to cutting its connection.
   *
   * @param real the backend
   * @return the link
   */
  static Link simulated(Backend real) {
    FaultyBackend proxy = FaultyBackend.around(real);
    return new Link() {
      @Override
      public Backend backend() {
        return proxy;
      }

      @Override
      public void cut() {
        proxy.cutOff();
      }

      @Override
      public void heal() {
        proxy.heal();
      }

      @Override
      public void close() {}
    };
  }

  /**
   * Creates a link through a proxy.
   *
   * @param proxy the proxy, closed together with the link
   * @param backend a backend that connects through it
   * @return the link
   */
  static Link through(TcpProxy proxy, Backend backend) {
    return new Link() {
      @Override
      public Backend backend() {
        return backend;
      }

      @Override
      public void cut() {
        proxy.cut();
      }

      @Override
      public void heal() {
        proxy.heal();
      }

      @Override
      public void close() {
        proxy.close();
      }
    };
  }
}

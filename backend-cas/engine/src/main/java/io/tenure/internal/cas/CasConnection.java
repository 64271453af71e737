package io.tenure.internal.cas;

import io.tenure.cas.CasDriver;
import io.tenure.spi.ClientSpec;
import io.tenure.spi.StoreConnection;

/** One client's connection. */
public final class CasConnection {
  private CasConnection() {}

  public static StoreConnection open(
      Settings settings, ClientSpec spec, CasDriver.Factory drivers) {
    throw new UnsupportedOperationException("the engine follows in the next commit");
  }
}

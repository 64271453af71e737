package io.tenure.consul;

import io.tenure.internal.support.StoreUrl;
import io.tenure.spi.Backend;
import io.tenure.spi.PemFiles;
import io.tenure.spi.ServerAddresses;
import io.tenure.spi.StoreAccess;
import io.tenure.spi.StoreProvider;

/**
 * Creates a backend from an address of the form {@code consul://host:8500,host:8500}. The default
 * port is 8500, or 8501 with TLS. {@link io.tenure.spi.StoreAddress} finds this provider through
 * the service loader. Applications use {@link ConsulBackend} instead.
 */
public final class ConsulStoreProvider implements StoreProvider {
  private static final int PORT = 8500;
  private static final int TLS_PORT = 8501;

  /** Called by the service loader. */
  public ConsulStoreProvider() {}

  @Override
  public String scheme() {
    return "consul";
  }

  @Override
  public Login login() {
    return Login.TOKEN;
  }

  /** Returns the URLs of the agents in a text that may be a {@code consul://} address. */
  static String urls(String text) {
    return StoreUrl.after("consul", text)
        .map(
            agents -> String.join(",", ServerAddresses.parse(agents, false, PORT, TLS_PORT).urls()))
        .orElse(text);
  }

  @Override
  public Backend connect(String address, StoreAccess access) {
    ServerAddresses agents = ServerAddresses.parse(address, access.tls(), PORT, TLS_PORT);
    ConsulBackend.Builder builder = ConsulBackend.builder(String.join(",", agents.urls()));
    access.root().ifPresent(builder::root);
    access.password().ifPresent(builder::token);
    if (agents.tls()) {
      builder.tls(PemFiles.context(access));
    }
    return builder.build();
  }
}

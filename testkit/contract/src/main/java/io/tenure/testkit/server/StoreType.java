package io.tenure.testkit.server;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The store-specific part of running a server. */
interface StoreType {
  Store store();

  /** The container image to use unless the environment names another; empty if none is used. */
  Optional<String> image();

  /** The ports that a node needs. */
  Set<Port> ports(Options options);

  /** The command line and files of a node; the version is empty if it is not known beforehand. */
  LaunchSpec launch(NodeAddress self, List<NodeAddress> all, Options options, String version);

  /** Whether the node at this address serves its clients. */
  boolean isReady(String statusAddress, Options options) throws IOException;

  /** Whether the node at this address claims to lead. */
  boolean isLeader(String statusAddress, Options options) throws IOException;

  /** The version of the node at this address. */
  String version(String statusAddress, Options options) throws IOException;

  /** The name of the product that runs at this address, which may be a fork of the store. */
  default String product(String statusAddress) throws IOException {
    return store().title();
  }

  /** Where clients connect that take a URL. */
  default String url(String address, Options options) {
    return (options.tls().isPresent() ? "https://" : "http://") + address;
  }

  /** Refuses options that the store does not support. */
  void check(Options options);
}

package io.tenure.kubernetes.backend;

import io.tenure.internal.kubernetes.ApiClient;

/**
 * The settings of a backend.
 *
 * @param client the way to the API server
 * @param namespace the Leases' namespace
 * @param name that of the store, and of its Lease
 */
record Settings(ApiClient client, String namespace, String name) {
  @Override
  public String toString() {
    return "Lease " + namespace + "/" + name + " at " + client;
  }
}

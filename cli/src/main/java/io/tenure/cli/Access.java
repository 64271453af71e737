package io.tenure.cli;

import io.tenure.spi.StoreAccess;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The connection settings from the command line, other than the store's address.
 *
 * @param root the root path of all keys, or empty for the backend's default
 * @param user the user's name
 * @param password the user's password, or the token of a store without users
 * @param tls whether to use TLS
 * @param trust a PEM file with the trusted CA certificates, or empty to trust the JVM's CA
 *     certificates
 * @param certificate a PEM file with the client certificate, if any
 * @param key a PEM file with the private key of the client certificate
 * @param mayCreateTables whether the command may set up a store that no client has used
 */
record Access(
    Optional<String> root,
    Optional<String> user,
    Optional<String> password,
    boolean tls,
    Optional<Path> trust,
    Optional<Path> certificate,
    Optional<Path> key,
    boolean mayCreateTables)
    implements StoreAccess {
  @Override
  public String toString() {
    return "Access";
  }
}

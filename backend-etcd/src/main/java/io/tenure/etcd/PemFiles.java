package io.tenure.etcd;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.tenure.spi.ClientLog;
import io.tenure.spi.StoreAccess;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/**
 * The PEM files of the trusted CA certificates and of the client certificate.
 *
 * <p>They are read again for each new connection, because certificates expire and are replaced.
 * This class is thread-safe.
 */
final class PemFiles {
  private static final ClientLog log = ClientLog.of(PemFiles.class);

  private final Optional<Path> trusted;
  private final Optional<Identity> identity;

  /** The last valid content of the files. */
  private volatile SslContext newest;

  /** The client certificate and its key. */
  record Identity(Path certificates, Path key) {
    private Stream<Path> files() {
      return Stream.of(certificates, key);
    }
  }

  /**
   * Reads the files.
   *
   * @throws IllegalArgumentException if a file cannot be read or has invalid content
   */
  PemFiles(Optional<Path> trusted, Optional<Identity> identity) {
    this.trusted = trusted;
    this.identity = identity;
    this.newest = read();
  }

  /**
   * Configures a client with the current content of the files. If the files are invalid, for
   * example while they are being replaced, it uses their last valid content.
   */
  void secure(ClientBuilder client) {
    try {
      newest = read();
    } catch (IllegalArgumentException e) {
      log.warn("{}; keeping the previous files", String.valueOf(e.getMessage()));
    }
    client.sslContext(newest);
  }

  /** Returns the JDK's context for the same files. */
  SSLContext forProbe() {
    return io.tenure.spi.PemFiles.context(
        new StoreAccess() {
          @Override
          public Optional<Path> trust() {
            return trusted;
          }

          @Override
          public Optional<Path> certificate() {
            return identity.map(Identity::certificates);
          }

          @Override
          public Optional<Path> key() {
            return identity.map(Identity::key);
          }
        });
  }

  private SslContext read() {
    try {
      return Client.builder().sslContext(this::set).sslContext();
    } catch (SSLException | RuntimeException e) {
      String files =
          Stream.concat(trusted.stream(), identity.stream().flatMap(Identity::files))
              .map(Path::toString)
              .collect(Collectors.joining(", "));
      throw new IllegalArgumentException(
          "TLS cannot be set up with [" + files + "]: " + e.getMessage(), e);
    }
  }

  private void set(SslContextBuilder context) {
    trusted.ifPresent(file -> context.trustManager(io.tenure.spi.PemFiles.trustManagers(file)));
    identity.ifPresent(
        is -> context.keyManager(io.tenure.spi.PemFiles.keyManagers(is.certificates(), is.key())));
  }
}

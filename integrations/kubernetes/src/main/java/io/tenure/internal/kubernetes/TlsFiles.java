package io.tenure.internal.kubernetes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.tenure.spi.StoreAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The PEM files for TLS, which Kubernetes may replace while a pod runs.
 *
 * @param trust the CA certificates, or empty to use the JVM's trust store
 * @param certificate the client certificate, for clusters that authenticate users with certificates
 * @param key the private key of the client certificate
 */
public record TlsFiles(Optional<Path> trust, Optional<Path> certificate, Optional<Path> key)
    implements StoreAccess {
  public static final TlsFiles NONE =
      new TlsFiles(Optional.empty(), Optional.empty(), Optional.empty());

  /**
   * Returns the current content of all files, so that the caller can tell whether any file was
   * replaced.
   *
   * @throws IOException if a file cannot be read
   */
  String content() throws IOException {
    StringBuilder content = new StringBuilder();
    for (Path file : Stream.of(trust, certificate, key).flatMap(Optional::stream).toList()) {
      content.append(Files.readString(file, ISO_8859_1));
    }
    return content.toString();
  }
}

package io.tenure.internal.kubernetes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.tenure.spi.StoreAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * PEM files, which Kubernetes may replace while a pod runs.
 *
 * @param trust the authorities; empty for those of the JVM
 * @param certificate the client's own, for clusters whose users have one
 * @param key its key
 */
public record TlsFiles(Optional<Path> trust, Optional<Path> certificate, Optional<Path> key)
    implements StoreAccess {
  public static final TlsFiles NONE =
      new TlsFiles(Optional.empty(), Optional.empty(), Optional.empty());

  /**
   * The present content of all files, to see whether one was replaced.
   *
   * @throws IOException if one cannot be read
   */
  String content() throws IOException {
    StringBuilder content = new StringBuilder();
    for (Path file : Stream.of(trust, certificate, key).flatMap(Optional::stream).toList()) {
      content.append(Files.readString(file, ISO_8859_1));
    }
    return content.toString();
  }
}

package io.tenure.spi;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Reads PEM files as OpenSSL and the stores' own tools write them, and as text editors save them.
 * Keys may be in PKCS #8, PKCS #1 ({@code RSA PRIVATE KEY}) or SEC 1 ({@code EC PRIVATE KEY}),
 * although the JDK itself reads only PKCS #8.
 */
public final class PemFiles {
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

  private static final String CERTIFICATE = "(X509 |TRUSTED )?CERTIFICATE";
  private static final String ENCRYPTED = "ENCRYPTED";

  /**
   * A placeholder password for the key in a temporary key store. It need not be secret, because the
   * key store exists only in memory.
   */
  private static final char[] NO_SECRET = {'-'};

  private PemFiles() {}

  private record Block(String label, String body) {
    boolean isCertificate() {
      return label.matches(CERTIFICATE);
    }

    boolean isKey() {
      return label.endsWith("PRIVATE KEY");
    }

    /**
     * PKCS #8 marks an encrypted key in the label, and the older formats mark it in a header line.
     */
    boolean isEncrypted() {
      return label.startsWith(ENCRYPTED) || body.contains(ENCRYPTED);
    }

    byte[] content() {
      return Base64.getMimeDecoder().decode(body);
    }
  }

  /** An action that reads files and may throw checked exceptions. */
  private interface Reading<T> {
    T run() throws IOException, GeneralSecurityException;
  }

  /**
   * Reads the trusted CA certificates.
   *
   * @param file a file with the CA certificates
   * @return a new key store in memory
   * @throws IllegalArgumentException if the file cannot be read or has no valid certificate
   */
  public static KeyStore authorities(Path file) {
    return read(
        file,
        () -> {
          KeyStore store = emptyStore();
          for (Certificate certificate : certificates(file)) {
            store.setCertificateEntry("authority-" + store.size(), certificate);
          }
          return store;
        });
  }

  /**
   * Reads a certificate and its key.
   *
   * @param certificates a file with the certificate, followed by its chain
   * @param key a file with the unencrypted key, which may be the certificate file
   * @param password for the key in the key store
   * @return a new key store in memory
   * @throws IllegalArgumentException if a file cannot be read or has invalid content
   */
  public static KeyStore identity(Path certificates, Path key, char[] password) {
    PrivateKey secret = read(key, () -> key(key));
    return read(
        certificates,
        () -> {
          KeyStore store = emptyStore();
          Certificate[] chain = certificates(certificates).toArray(Certificate[]::new);
          store.setKeyEntry("own", secret, password, chain);
          return store;
        });
  }

  /**
   * Reads the trusted CA certificates for a TLS context.
   *
   * @param file as for {@link #authorities}
   * @return an initialized factory
   * @throws IllegalArgumentException as for {@link #authorities}
   */
  public static TrustManagerFactory trustManagers(Path file) {
    KeyStore store = authorities(file);
    return read(
        file,
        () -> {
          TrustManagerFactory factory =
              TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
          factory.init(store);
          return factory;
        });
  }

  /**
   * Reads a certificate and its key for a TLS context.
   *
   * @param certificates as for {@link #identity}
   * @param key as for {@link #identity}
   * @return an initialized factory
   * @throws IllegalArgumentException as for {@link #identity}
   */
  public static KeyManagerFactory keyManagers(Path certificates, Path key) {
    KeyStore store = identity(certificates, key, NO_SECRET);
    return read(
        key,
        () -> {
          KeyManagerFactory factory =
              KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
          factory.init(store, NO_SECRET);
          return factory;
        });
  }

  /**
   * Creates a TLS context.
   *
   * @param access names the PEM files. Without a CA file the context trusts the JVM's CA
   *     certificates, and without a certificate file the client presents no certificate
   * @return a new context
   * @throws IllegalArgumentException if a file cannot be read or has invalid content
   */
  public static SSLContext context(StoreAccess access) {
    try {
      Optional<Path> trust = access.trust();
      Optional<Path> own = access.certificate();
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          own.isPresent()
              ? keyManagers(own.get(), access.key().orElse(own.get())).getKeyManagers()
              : null,
          trust.isPresent() ? trustManagers(trust.get()).getTrustManagers() : null,
          null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("cannot set up TLS: " + e.getMessage(), e);
    }
  }

  private static List<Certificate> certificates(Path file)
      throws IOException, GeneralSecurityException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    List<Certificate> certificates = new ArrayList<>();
    for (Block block : blocks(file)) {
      if (block.isCertificate()) {
        certificates.add(factory.generateCertificate(new ByteArrayInputStream(block.content())));
      }
    }
    if (certificates.isEmpty()) {
      throw new GeneralSecurityException("it has no certificate");
    }
    return certificates;
  }

  private static PrivateKey key(Path file) throws IOException, GeneralSecurityException {
    Block key =
        blocks(file).stream()
            .filter(Block::isKey)
            .findFirst()
            .orElseThrow(() -> new GeneralSecurityException("it has no private key"));
    if (key.isEncrypted()) {
      throw new GeneralSecurityException(
          "its key is encrypted: write it without a password, with openssl pkey -in … -out …");
    }
    return PrivateKeys.read(key.label(), key.content());
  }

  private static List<Block> blocks(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    // PowerShell writes UTF-16 with a byte order mark. Any other file can be read as Latin-1,
    // because the PEM blocks are pure ASCII.
    boolean wide = bytes.length > 1 && (bytes[0] & 0xff) + (bytes[1] & 0xff) == 0xfe + 0xff;
    return BLOCK
        .matcher(new String(bytes, wide ? UTF_16 : ISO_8859_1))
        .results()
        .map(found -> new Block(found.group(1), found.group(2)))
        .toList();
  }

  private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  private static <T> T read(Path file, Reading<T> reading) {
    try {
      return reading.run();
    } catch (NoSuchFileException e) {
      throw new IllegalArgumentException("there is no file " + file, e);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "cannot use the PEM file " + file + ": " + e.getMessage(), e);
    }
  }
}

package io.tenure.zookeeper;

import io.tenure.spi.PemFiles;
import io.tenure.spi.StoreAccess;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.common.X509Util;

/**
 * Builds the TLS settings for ZooKeeper's client, which reads keys only from files and supports
 * only some PEM formats. The keys are therefore copied to temporary key stores. Only the current
 * user can read these files, only this process knows their password, and they are deleted when the
 * process exits.
 */
final class TlsConfig {
  private static final String SSL = "zookeeper.ssl.";
  private static final String TYPE = "PKCS12";

  private TlsConfig() {}

  /**
   * Reads the certificate and key files.
   *
   * @throws IllegalArgumentException if a file cannot be read or has invalid content
   */
  static ZKClientConfig of(StoreAccess access) {
    ZKClientConfig config = new ZKClientConfig();
    config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
    config.setProperty(
        ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
    String password = UUID.randomUUID().toString();
    access
        .trust()
        .ifPresent(file -> set(config, "trustStore", PemFiles.authorities(file), password));
    access
        .certificate()
        .ifPresent(
            own ->
                set(
                    config,
                    "keyStore",
                    PemFiles.identity(own, access.key().orElse(own), password.toCharArray()),
                    password));
    return config;
  }

  /** Returns a context with the certificates of ZooKeeper's client. Reads their files. */
  static SSLContext context(ZKClientConfig config) {
    try (ClientX509Util util = new ClientX509Util()) {
      return util.createSSLContext(config);
    } catch (X509Exception e) {
      throw new IllegalArgumentException("cannot set up TLS: " + e.getMessage(), e);
    }
  }

  /** In FIPS mode, the JDK verifies the server's name. Otherwise the {@link #context} does so. */
  static boolean leavesNameToJdk(ZKClientConfig config) {
    try {
      return X509Util.getFipsMode(config) && config.getBoolean(SSL + "hostnameVerification", true);
    } catch (LinkageError e) {
      // The application has an older client, and a probe must not be stricter than that client.
      return false;
    }
  }

  private static void set(ZKClientConfig config, String which, KeyStore store, String password) {
    config.setProperty(SSL + which + ".location", write(store, password).toString());
    config.setProperty(SSL + which + ".type", TYPE);
    config.setProperty(SSL + which + ".password", password);
  }

  private static Path write(KeyStore store, String password) {
    try {
      Path file = Files.createTempFile("tenure-", ".p12");
      file.toFile().deleteOnExit();
      try (OutputStream out = Files.newOutputStream(file)) {
        store.store(out, password.toCharArray());
      }
      return file;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "cannot write a key store for ZooKeeper's client: " + e, e);
    }
  }
}

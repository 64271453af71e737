package io.tenure.internal.postgres;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.tenure.spi.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Properties;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.postgresql.jdbc.SslMode;
import org.postgresql.ssl.NonValidatingFactory;
import org.postgresql.ssl.WrappedFactory;
import org.postgresql.util.PSQLException;

/**
 * An SSL socket factory that lets PostgreSQL's JDBC driver use the PEM files that libpq and
 * Tenure's other backends accept. The driver creates a factory for each connection, so each new
 * connection reads the files again. The driver itself verifies the host name.
 */
public final class PemSocketFactory extends WrappedFactory {
  private static final String FACTORY = "sslfactory";
  private static final String TRUST = "sslrootcert";
  private static final String CERTIFICATE = "sslcert";
  private static final String KEY = "sslkey";

  /** The value of {@code sslrootcert} that selects the system's CA certificates. */
  private static final String SYSTEM = "system";

  /** Called by the driver. */
  public PemSocketFactory(Properties properties) throws GeneralSecurityException, PSQLException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keyManagers(properties), trustManagers(properties), null);
    factory = context.getSocketFactory();
  }

  /**
   * Selects this factory if the properties name PEM files. The driver's own factory remains in
   * charge of DER and PKCS #12 files, encrypted keys, and the default client certificate.
   */
  public static void useIfNeeded(Properties properties) {
    String trust = properties.getProperty(TRUST);
    String key = properties.getProperty(KEY);
    if (properties.containsKey(FACTORY) || (trust == null && key == null)) {
      return;
    }
    boolean readsTrust = trust == null || trust.equals(SYSTEM) || isPlainPem(trust);
    boolean readsKey =
        key == null
            ? !properties.containsKey(CERTIFICATE) && !Files.exists(defaultFile("postgresql.crt"))
            : isPlainPem(key);
    if (readsTrust && readsKey) {
      properties.setProperty(FACTORY, PemSocketFactory.class.getName());
    } else if (SYSTEM.equals(trust)) {
      properties.setProperty(FACTORY, "org.postgresql.ssl.DefaultJavaSSLFactory");
    }
  }

  private static boolean isPlainPem(String file) {
    try {
      // Removing the zero bytes makes the search work for UTF-16 files too, in which each ASCII
      // character comes with a zero byte.
      String text = Files.readString(Path.of(file), ISO_8859_1).replace("\0", "");
      return text.contains("-----BEGIN ") && !text.contains("ENCRYPTED");
    } catch (IOException | InvalidPathException e) {
      // An unreadable file is left to the driver, which reports the error if it needs the file.
      return false;
    }
  }

  private static KeyManager[] keyManagers(Properties properties) {
    String key = properties.getProperty(KEY);
    if (key == null) {
      return new KeyManager[0];
    }
    Path certificate = file(properties, CERTIFICATE, "postgresql.crt");
    return PemFiles.keyManagers(certificate, Path.of(key)).getKeyManagers();
  }

  /**
   * Returns the trust managers for the connection's SSL mode, or null to trust the JVM's default CA
   * certificates.
   */
  private static TrustManager @Nullable [] trustManagers(Properties properties)
      throws PSQLException {
    if (!SslMode.of(properties).verifyCertificate()) {
      return new TrustManager[] {new NonValidatingFactory.NonValidatingTM()};
    }
    return SYSTEM.equals(properties.getProperty(TRUST))
        ? null
        : PemFiles.trustManagers(file(properties, TRUST, "root.crt")).getTrustManagers();
  }

  private static Path file(Properties properties, String parameter, String defaultName) {
    String name = properties.getProperty(parameter);
    return name == null ? defaultFile(defaultName) : Path.of(name);
  }

  private static Path defaultFile(String name) {
    String windows = System.getenv("APPDATA");
    return windows == null
        ? Path.of(System.getProperty("user.home"), ".postgresql", name)
        : Path.of(windows, "postgresql", name);
  }
}

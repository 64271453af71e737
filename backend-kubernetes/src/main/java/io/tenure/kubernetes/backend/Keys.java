package io.tenure.kubernetes.backend;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/** The names of Leases and their annotations. */
final class Keys {
  static final String PREFIX = "tenure.io/";

  /** The version of all other annotations' form. */
  static final String FORMAT = PREFIX + "format";

  /** Above every number of annotations that were deleted. */
  static final String FLOOR = PREFIX + "floor";

  /** The label of sessions' Leases, with the store's name. */
  static final String STORE = PREFIX + "store";

  /** Of a session's Lease: a counter, since a write that changes nothing makes no new version. */
  static final String RENEWALS = PREFIX + "renewals";

  /** Of a session's Lease: a version, and the milliseconds in which others saw no renewal of it. */
  static final String SILENT = PREFIX + "silent";

  static final String SESSION_PREFIX = PREFIX + "s.";
  static final String QUEUE_PREFIX = PREFIX + "q";
  static final String CELL_PREFIX = PREFIX + "c";

  private static final Pattern STORE_NAME = Pattern.compile("[a-z]([-a-z0-9]{0,28}[a-z0-9])?");
  private static final Pattern NAMESPACE = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");
  private static final int LONGEST = 63;
  private static final int HASH_BYTES = 20;
  private static final int LONGEST_CANDIDATE = 14;
  private static final int RANDOM_DIGITS = 12;

  private Keys() {}

  static boolean isStore(String name) {
    return STORE_NAME.matcher(name).matches();
  }

  static boolean isNamespace(String name) {
    return NAMESPACE.matcher(name).matches();
  }

  static String queue(String path) {
    return QUEUE_PREFIX + annotation(path);
  }

  static String cell(String path) {
    return CELL_PREFIX + annotation(path);
  }

  static String session(String id) {
    return SESSION_PREFIX + id;
  }

  /** The path if it can be a name. Its dots are unambiguous, since a path has none. */
  private static String annotation(String path) {
    String name = "." + path.replace("%", "..").replace('/', '.');
    if (name.length() < LONGEST && Character.isLetterOrDigit(name.charAt(name.length() - 1))) {
      return name;
    }
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(path.getBytes(UTF_8));
      return "-" + HexFormat.of().formatHex(hash, 0, HASH_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  /** A new name for a session's Lease, which shows people whose it is. */
  static String newSession(String store, String candidate) {
    String readable = candidate.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
    String start = readable.substring(0, Math.min(readable.length(), LONGEST_CANDIDATE));
    String random = UUID.randomUUID().toString().replace("-", "").substring(0, RANDOM_DIGITS);
    return (store + "-" + start + "-" + random).replaceAll("-+", "-");
  }
}

package io.tenure.testkit.stored;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A key as a store keeps it.
 *
 * @param key its name in the store
 * @param session the id of the session that it ends with
 * @param value its content
 * @param created the store's revision of its creation
 * @param written the store's revision of its last write
 */
public record StoredKey(
    String key, Optional<String> session, byte[] value, long created, long written) {
  private static final String NO_SESSION = "-";
  private static final Pattern HOST = Pattern.compile("\\\\nhost=.*?\\\\npid=.*?\\\\n");

  /** Reads a line of a file, whose revisions are not known. */
  static StoredKey parse(String line) {
    String[] parts = line.split(" ", 3);
    return new StoredKey(
        parts[0],
        Optional.of(parts[1]).filter(id -> !id.equals(NO_SESSION)),
        parts[2].substring(1, parts[2].length() - 1).translateEscapes().getBytes(ISO_8859_1),
        0,
        0);
  }

  /** The key, its session and its value, of no certain host; the bytes beyond ASCII are octal. */
  String line() {
    StringBuilder line = new StringBuilder(key + " " + session.orElse(NO_SESSION) + " \"");
    for (byte b : value) {
      char c = (char) (b & 0xFF);
      if (c == '\n') {
        line.append("\\n");
      } else if (c < ' ' || c > '~' || c == '\\') {
        line.append(String.format("\\%03o", (int) c));
      } else {
        line.append(c);
      }
    }
    line.append('"');
    return HOST.matcher(line).replaceFirst("\\\\nhost=host\\\\npid=1\\\\n");
  }

  /** The same in another session, whose id may be a part of the key. */
  StoredKey in(String former, String next) {
    return new StoredKey(key.replace(former, next), Optional.of(next), value, created, written);
  }

  /** Tells whether it is at a path of unescaped names, or below it. */
  boolean isAt(String path) {
    String name = "/" + URLDecoder.decode(key.split("\\?", 2)[0], UTF_8);
    return name.endsWith("/" + path) || name.contains("/" + path + "/");
  }
}

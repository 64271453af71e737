package io.tenure.redis;

import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.Set;

/** An error that a server has sent, as opposed to a failure of the connection. */
final class ErrorReply extends StoreException {
  private static final long serialVersionUID = 1L;

  /**
   * The codes of errors that may go away on a retry. Redis sends them before it starts a script, so
   * the request has certainly not been applied.
   */
  private static final Set<String> TEMPORARY =
      Set.of(
          "ASK",
          "BUSY",
          "CLUSTERDOWN",
          "LOADING",
          "MASTERDOWN",
          "MISCONF",
          "MOVED",
          "NOREPLICAS",
          "NOSCRIPT",
          "OOM",
          "READONLY",
          "TRYAGAIN");

  private static final Set<String> PERMANENT = Set.of("NOAUTH", "NOPERM", "WRONGPASS", "WRONGTYPE");

  private final String reply;

  ErrorReply(Endpoint server, String reply) {
    super(outcome(reply), "Redis at %s answered: %s%s".formatted(server, reply, advice(reply)));
    this.reply = reply;
  }

  /** Returns the first word of the error, such as {@code MOVED}. */
  String code() {
    return code(reply);
  }

  /** Returns the last word of the error, which is the new address after {@code MOVED}. */
  String lastWord() {
    return reply.substring(reply.lastIndexOf(' ') + 1);
  }

  private static String code(String reply) {
    return reply.split(" ", 2)[0];
  }

  private static Outcome outcome(String reply) {
    if (code(reply).equals("SERVERCHANGED")) {
      return Outcome.STORE_REGRESSED;
    }
    if (TEMPORARY.contains(code(reply))) {
      return Outcome.NOT_DONE;
    }
    return PERMANENT.contains(code(reply)) || isDeniedInScript(reply)
        ? Outcome.REFUSED
        : Outcome.UNKNOWN;
  }

  /**
   * Returns whether an error says that the user's ACL forbids a command inside a script. Redis 7.0
   * uses the first wording, and later versions use the second.
   */
  private static boolean isDeniedInScript(String reply) {
    return reply.startsWith("ERR The user executing the script")
        || reply.startsWith("ERR ACL failure in script");
  }

  private static String advice(String reply) {
    return switch (code(reply)) {
      case "NOAUTH" -> " Set a user and a password.";
      case "READONLY" -> " Tenure needs the address of the primary, or of its Sentinels.";
      default -> "";
    };
  }
}

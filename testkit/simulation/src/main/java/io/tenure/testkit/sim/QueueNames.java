package io.tenure.testkit.sim;

import io.tenure.spi.QueueName;
import java.nio.charset.StandardCharsets;

/** The queues of the simulated clients' locks and elections, named as in the core. */
final class QueueNames {
  /** The namespace of all simulated clients. */
  static final String NAMESPACE = "sim";

  private static final String LOCKS = NAMESPACE + "/lock/";

  private QueueNames() {}

  static QueueName lock(String name) {
    return new QueueName(LOCKS + escaped(name));
  }

  static boolean isLock(QueueName queue) {
    return queue.path().startsWith(LOCKS);
  }

  static QueueName election(String name) {
    return new QueueName(NAMESPACE + "/election/" + escaped(name));
  }

  /** A user's name, escaped as in the core's keys. */
  private static String escaped(String name) {
    StringBuilder escaped = new StringBuilder();
    for (byte each : name.getBytes(StandardCharsets.UTF_8)) {
      char character = (char) (each & 0xFF);
      if (character < 0x80
          && (Character.isLetterOrDigit(character) || "_-".indexOf(character) >= 0)) {
        escaped.append(character);
      } else {
        escaped.append(String.format("%%%02X", (int) character));
      }
    }
    return escaped.toString();
  }
}

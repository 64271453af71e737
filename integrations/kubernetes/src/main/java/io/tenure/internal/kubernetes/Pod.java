package io.tenure.internal.kubernetes;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * What Kubernetes gives a pod to reach the API server.
 *
 * @param server its address
 * @param account the folder of the service account, whose files are replaced while the pod runs
 */
public record Pod(URI server, Path account) {
  private static final String HOST = "KUBERNETES_SERVICE_HOST";
  private static final String PORT = "KUBERNETES_SERVICE_PORT";

  /** The service account's folder: the usual one, unless the environment names another. */
  public static Path accountOf(Map<String, String> environment) {
    return Path.of(
        environment.getOrDefault(
            "TENURE_SERVICE_ACCOUNT", "/var/run/secrets/kubernetes.io/serviceaccount"));
  }

  /**
   * Reads a process's environment.
   *
   * @throws IllegalStateException if it is not that of a pod
   */
  public static Pod of(Map<String, String> environment, Path account) {
    String host = environment.getOrDefault(HOST, "");
    String port = environment.getOrDefault(PORT, "");
    if (host.isEmpty() || port.isEmpty()) {
      throw new IllegalStateException(
          "this process does not run in a Kubernetes pod: " + HOST + " or " + PORT + " is not set");
    }
    String literal = host.contains(":") ? "[" + host + "]" : host;
    return new Pod(URI.create("https://" + literal + ":" + port), account);
  }

  /** Reads the pod's namespace. */
  public String namespace() throws IOException {
    return Files.readString(account.resolve("namespace")).strip();
  }

  /** The file with the token. */
  public Path token() {
    return account.resolve("token");
  }

  /** The file with the cluster's authorities. */
  public Path authorities() {
    return account.resolve("ca.crt");
  }
}

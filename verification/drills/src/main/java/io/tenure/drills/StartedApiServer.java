package io.tenure.drills;

import io.tenure.testkit.server.KubernetesServer;

/** A Kubernetes API server like that of the tests, reached as through {@code kubectl proxy}. */
record StartedApiServer(KubernetesServer server, String uri) implements RunningStore {
  static StartedApiServer start() {
    try {
      KubernetesServer server = KubernetesServer.launch();
      return new StartedApiServer(
          server, Stores.KUBERNETES.uri("127.0.0.1:" + server.proxy("default")));
    } catch (IllegalStateException e) {
      throw new DrillFailure(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public String description() {
    return server.description();
  }

  @Override
  public void close() {
    server.close();
  }
}

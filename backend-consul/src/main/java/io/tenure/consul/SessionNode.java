package io.tenure.consul;

import io.tenure.consul.ErrorMapper.Request;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The catalog node that sessions belong to. Each root has its own node, because Consul grants
 * session permissions by node.
 *
 * <p>When Consul removes a node, it ends the node's sessions before their TTL has passed. It
 * removes a client agent's node when the agent leaves, and a server's node some seconds after the
 * server has failed. On such a node, a heartbeat could not guarantee any validity. This node runs
 * no agent and has no checks, so only an operator can remove it.
 */
final class SessionNode {
  /** The fields are named as in Consul's JSON. Consul requires the address, but never uses it. */
  private record Registration(
      @Nullable String datacenter, String node, String address, Map<String, String> nodeMeta) {}

  private SessionNode() {}

  /**
   * Returns the name of a root's node. Capital letters are marked with a plus sign, because Consul
   * ignores the case of node names.
   */
  static String of(String root) {
    return root.replace('/', '.').replaceAll("[A-Z]", "+$0") + "-sessions";
  }

  /** Tells whether a session could not be created because its node does not exist. */
  static boolean isMissing(Reply reply) {
    return reply.body().contains("Missing node registration");
  }

  /** Registers the node, which may already exist. */
  static CompletableFuture<Void> register(Agent agent, String name, Optional<String> datacenter) {
    String what = "register the node " + name;
    Registration node =
        new Registration(
            datacenter.orElse(null),
            name,
            "127.0.0.1",
            Map.of("purpose", "Sessions of Tenure. Removing this node ends them all."));
    return agent
        .put(what, "/v1/catalog/register", Json.write(node))
        .thenAccept(
            reply -> {
              if (ErrorMapper.isDenied(reply.body())) {
                throw new StoreException(
                    Outcome.REFUSED,
                    "cannot open a session: Consul has no node "
                        + name
                        + ", and this token may not register it. An operator has to register the"
                        + " node once (see docs/backends/consul.md, \"Sessions\"): "
                        + reply);
              }
              if (!reply.isOk()) {
                throw ErrorMapper.refused(Request.WRITE, what, reply);
              }
            });
  }
}

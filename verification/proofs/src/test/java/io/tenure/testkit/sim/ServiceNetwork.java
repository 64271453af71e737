package io.tenure.testkit.sim;

import io.tenure.LeaderService;
import io.tenure.NoLeaderException;
import io.tenure.OutcomeUnknownException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/// The servers of a service's replicas, and an HTTP client that sends a request again if its
/// connection breaks. It checks that no call circles or runs twice.
final class ServiceNetwork {
  static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final Duration FORWARD_TIMEOUT = PATIENCE.plusSeconds(1);

  /// Each hop needs a later term, and a call lives through only a few of those.
  private static final int MAX_HOPS = 8;

  private final Map<String, Server> servers = new HashMap<>();
  private final Set<String> haveRefused = new HashSet<>();

  /// Passes a request to a replica's `route`.
  interface Handler {
    boolean route(Request request, LeaderService.Forward<Boolean, Exception> forward)
        throws Exception;
  }

  record Server(Replica replica, Handler handler) {}

  static final class Request {
    final String key;
    private boolean hasRun;

    Request(String key) {
      this.key = key;
    }

    void runsIn(Replica replica) {
      replica
          .simulation()
          .require("no call runs twice", !hasRun, replica.name() + " runs one again");
      hasRun = true;
    }
  }

  /// A restarted process has its predecessor's address.
  static String addressOf(Replica replica) {
    return replica.name().split("\\.", -1)[0];
  }

  Server listen(Replica replica, Handler handler) {
    Server server = new Server(replica, handler);
    servers.put(addressOf(replica), server);
    return server;
  }

  /// Handles a new request in one replica.
  void send(Server server, String key) throws Exception {
    answer(server, new Request(key), 0);
  }

  /// Returns whether a leader has answered the request.
  private boolean answer(Server server, Request request, int hops) throws Exception {
    Simulation sim = server.replica().simulation();
    sim.require("no call circles", hops < MAX_HOPS, "one has reached " + server.replica().name());
    try {
      return server.handler().route(request, address -> forward(server, address, request, hops));
    } catch (NoLeaderException _) {
      sim.sometimes("calls without a leader");
    } catch (OutcomeUnknownException _) {
      sim.sometimes("unknown writes");
    } catch (ConnectException _) {
      sim.sometimes("refused forwards that are not repeated");
    } catch (TimeoutException _) {
      sim.sometimes("forwards without an answer");
    }
    return false;
  }

  private boolean forward(Server from, String address, Request request, int hops) throws Exception {
    Server leader = servers.get(address);
    Simulation sim = from.replica().simulation();
    sim.require("no replica forwards to itself", !leader.equals(from), from.replica().name());
    if (leader.replica().isEnding()) {
      throw refusal(address);
    }
    sim.sometimes(hops == 0 ? "calls forwarded" : "calls forwarded again");
    CompletableFuture<Boolean> reply = new CompletableFuture<>();
    leader.replica().start(() -> reply.complete(answer(leader, request, hops + 1)));
    boolean answer = from.replica().await(reply, FORWARD_TIMEOUT);
    if (request.hasRun
        && !haveRefused.contains(address)
        && from.replica().random().nextInt(100) == 0) {
      // The connection has broken before the answer was out, and the second attempt was refused.
      // Tenure cannot notice that if the same server has refused the forward before.
      sim.sometimes("forwards that are applied and then refused");
      throw refusal(address);
    }
    return answer;
  }

  private ConnectException refusal(String address) {
    haveRefused.add(address);
    return new ConnectException();
  }
}

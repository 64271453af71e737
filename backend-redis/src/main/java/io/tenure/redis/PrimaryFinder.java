package io.tenure.redis;

import static io.tenure.redis.ServerConnection.items;
import static io.tenure.redis.ServerConnection.text;

import io.tenure.internal.support.RefusedPasswords;
import io.tenure.redis.Handshake.Found;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections to the server that accepts writes of Tenure's keys. It asks a Sentinel, or
 * follows the redirection of a Redis Cluster. Thread-safe.
 */
final class PrimaryFinder {
  private final Settings settings;
  private final Logins forRequests = new Logins(new RefusedPasswords(), false);
  private final Handovers handovers;

  /**
   * The index of the server to try first. It advances to the next server after a failure, because
   * an unresponsive server can use up the whole timeout, and would otherwise make every attempt
   * fail.
   */
  private final AtomicInteger preferred = new AtomicInteger();

  private volatile boolean hasSeenReplicas;

  PrimaryFinder(Settings settings) {
    this.settings = settings;
    this.handovers = new Handovers(settings, forRequests);
  }

  /** Returns what all handshakes so far have shown about the primaries. */
  Handovers handovers() {
    return handovers;
  }

  /**
   * Connects to the primary.
   *
   * @throws StoreException with the outcome {@code REFUSED} or {@code NOT_DONE}
   */
  Found connect(Deadline deadline) {
    return connect(forRequests, deadline);
  }

  /** Like {@link #connect(Deadline)}, but sends no password that has been refused. */
  Found connectForCheck(Deadline deadline) {
    return connect(forRequests.forCheck(), deadline);
  }

  private Found connect(Logins logins, Deadline deadline) {
    List<Endpoint> servers = settings.servers();
    int first = preferred.get();
    for (int tried = 1; ; tried++) {
      int index = (first + tried - 1) % servers.size();
      try {
        return connectThrough(servers.get(index), logins, deadline);
      } catch (StoreException e) {
        preferred.compareAndSet(index, (index + 1) % servers.size());
        if (tried == servers.size() || deadline.hasPassed()) {
          // The commands for connecting write no data, so even if their outcome is unknown, the
          // caller's request is certainly not done.
          throw e.outcome() == Outcome.UNKNOWN
              ? new StoreException(Outcome.NOT_DONE, String.valueOf(e.getMessage()), e)
              : e;
        }
      }
    }
  }

  private Found connectThrough(Endpoint known, Logins logins, Deadline deadline) {
    Endpoint server =
        settings
            .sentinelMaster()
            .map(name -> askSentinel(known, name, logins, deadline))
            .orElse(known);
    try {
      return connectTo(server, logins, deadline);
    } catch (ErrorReply e) {
      if (!e.code().equals("MOVED")) {
        throw e;
      }
      // Follow the cluster's MOVED redirection. If it names only a port, the host is the server
      // that sent it.
      Endpoint owner = Endpoint.parse(e.lastWord());
      return connectTo(
          owner.host().isEmpty() ? new Endpoint(server.host(), owner.port()) : owner,
          logins,
          deadline);
    }
  }

  private Found connectTo(Endpoint server, Logins logins, Deadline deadline) {
    Found found = new Handshake(settings, logins, server, deadline).run();
    handovers.note(found);
    noteReplicas(found.info());
    return found;
  }

  /**
   * Notes whether a primary has replicas, and tells whether any primary at this address has had
   * some. A primary that has lost its replicas may be the one that has just been replaced.
   */
  boolean noteReplicas(ServerInfo primary) {
    if (primary.hasReplicas()) {
      hasSeenReplicas = true;
    }
    return hasSeenReplicas;
  }

  private Endpoint askSentinel(Endpoint sentinel, String name, Logins logins, Deadline deadline) {
    try (ServerConnection connection = ServerConnection.open(sentinel, settings.tls(), deadline)) {
      settings.sentinelLogin().ifPresent(login -> logins.logIn(connection, login, deadline));
      List<?> primary = items(askForPrimary(connection, name, logins, deadline));
      if (primary.isEmpty()) {
        throw sentinel.refusal("monitors no primary named '" + name + "': check sentinelMaster");
      }
      return new Endpoint(text(primary.get(0)), Integer.parseInt(text(primary.get(1))));
    }
  }

  private @Nullable Object askForPrimary(
      ServerConnection sentinel, String name, Logins logins, Deadline deadline) {
    try {
      return sentinel.call(deadline, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", name);
    } catch (ErrorReply e) {
      if (!e.code().equals("NOAUTH") || settings.login().isEmpty()) {
        throw e;
      }
      logins.logIn(sentinel, settings.login().get(), deadline);
      return sentinel.call(deadline, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", name);
    }
  }
}

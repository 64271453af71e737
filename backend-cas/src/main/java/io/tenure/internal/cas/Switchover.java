package io.tenure.internal.cas;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.tenure.cas.CasBackend;
import io.tenure.cas.CasDriver;
import io.tenure.cas.CasDriver.Stored;
import io.tenure.cas.CasDriver.Swap;
import io.tenure.internal.cas.ChangingIdentity.Successors;
import io.tenure.spi.ClientLog;
import io.tenure.spi.Printable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One client's move to the server that has replaced its own. The client keeps its sessions in two
 * cases, and everything else is a loss of data:
 *
 * <ul>
 *   <li>The old server proves that it has handed over every write. The two servers have then acted
 *       as one server with a short outage.
 *   <li>The user has accepted two holders, and the store records no quarantine that this client
 *       could cut short. The usual checks of heartbeats and buckets find what the client has lost.
 *       It has no proof, so it leaves a new stamp, which clients with a quarantine wait out.
 * </ul>
 *
 * <p>The new identity is stored at once, because until then a new client begins a pause.
 */
final class Switchover {
  private static final ClientLog log = ClientLog.of(CasBackend.class);

  private final Engine engine;
  private final Requests requests;
  private final StoreLayout layout;
  private final Quarantine quarantine;
  private final String former;
  private final LayoutRecord known;

  /**
   * Prepares the move.
   *
   * @param former the identity of the client's server
   * @param known the layout as the client last saw it there
   */
  Switchover(Engine engine, Quarantine quarantine, String former, LayoutRecord known) {
    this.engine = engine;
    this.requests = engine.requests;
    this.layout = engine.layout;
    this.quarantine = quarantine;
    this.former = former;
    this.known = known;
  }

  /** Completes with false if the client must not carry on. A failed attempt may be repeated. */
  CompletableFuture<Boolean> follow() {
    return requests
        .askSuccessor(CasDriver::server)
        .thenCompose(
            answer -> {
              String id = Printable.escape(answer.id());
              if (requests.isSameServer(former, id)) {
                return completedFuture(false); // The driver has reported some other loss.
              }
              layout.setClock(answer.time());
              ChangingIdentity identities = requests.identities();
              return requests
                  .askSuccessor(driver -> identities.hasHandedOver(former, id))
                  .thenCompose(isProved -> follow(id, isProved));
            });
  }

  private CompletableFuture<Boolean> follow(String id, boolean isProved) {
    if (!isProved && !needsNoProof(known)) {
      return completedFuture(false);
    }
    Map<String, Long> keys = new HashMap<>(Map.of(Keys.LAYOUT, 0L));
    engine.live.keySet().forEach(session -> keys.put(Keys.session(session), 0L));
    return requests
        .askSuccessor(driver -> driver.read(keys))
        .thenCompose(
            found -> {
              Stored stored = found.get(Keys.LAYOUT);
              return stored == null || (!isProved && !found.keySet().containsAll(keys.keySet()))
                  ? completedFuture(false)
                  : follow(id, isProved, stored);
            });
  }

  private CompletableFuture<Boolean> follow(String id, boolean isProved, Stored stored) {
    LayoutRecord found = layout.decode(stored);
    Optional<LayoutRecord> next = next(found, id, isProved);
    if (next.isEmpty()) {
      return completedFuture(false);
    }
    if (next.get().equals(found)) {
      return carryOn(id, isProved, stored.tag(), found);
    }
    Swap swap = engine.context.swap(Keys.LAYOUT, stored.tag(), next.get().encode());
    return requests
        .askSuccessor(driver -> driver.swap(List.of(swap)))
        .thenCompose(
            swapped ->
                swapped
                    ? carryOn(id, isProved, swap.next().tag(), next.get())
                    : follow(id, isProved));
  }

  /** Returns the layout with which the client may use the new server, if there is one. */
  private Optional<LayoutRecord> next(LayoutRecord found, String id, boolean isProved) {
    boolean namesSuccessor = layout.names(found, id);
    LayoutRecord renamed = namesSuccessor ? found : found.withServer(id);
    if (isProved
        && !quarantine.isInterrupted(found)
        && (namesSuccessor || layout.names(found, former))) {
      return Optional.of(renamed);
    }
    if (!needsNoProof(known) || !needsNoProof(found)) {
      return Optional.empty();
    }
    return Optional.of(namesSuccessor ? found : quarantine.stamped(renamed, layout.storeMicros()));
  }

  /**
   * A stamp cannot replace a recorded quarantine. Each client waits after a stamp only for its own
   * quarantine, which may be shorter than a holder's, and the oldest clients ignore stamps.
   */
  private boolean needsNoProof(LayoutRecord record) {
    return requests.identities().successors() == Successors.ALL
        && record.quarantine().isZero()
        && record.pause().isEmpty();
  }

  private CompletableFuture<Boolean> carryOn(
      String id, boolean isProved, long tag, LayoutRecord present) {
    Consumer<String> changedKeys = layout.notifications();
    return requests
        .askSuccessor(driver -> driver.subscribe(engine.context.channel, changedKeys))
        .thenApply(
            subscribed -> {
              layout.moveTo(id, subscribed, tag, present);
              log.info(
                  "{} has changed its server from {} to {}, and this client carries on, because {}",
                  engine.context.settings.store(),
                  former,
                  id,
                  isProved
                      ? "the old server has handed over every write"
                      : "it has allowTwoHoldersAfterDataLoss");
              return true;
            });
  }
}

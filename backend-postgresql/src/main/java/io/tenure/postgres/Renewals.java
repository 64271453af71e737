package io.tenure.postgres;

import io.tenure.spi.ClientLog;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.sql.SQLException;
import java.util.OptionalLong;

/**
 * Sends the heartbeats of one session, and lets the session survive a restart of the server if it
 * has lost nothing. Only the thread of the {@linkplain Store keeper} calls the methods that take a
 * connection.
 */
final class Renewals {
  private static final ClientLog log = ClientLog.of(PostgresBackend.class);

  private final RecentWrites recent;
  private volatile Sessions.Key key;

  /** The counter that the last acknowledged heartbeat returned. */
  private long beats;

  /**
   * The {@link History} to which {@link #resume} last tried to move the session. The session's row
   * may contain this history even if the answer to that attempt was lost.
   */
  private String attempted;

  Renewals(Sessions.Key key, RecentWrites recent) {
    this.key = key;
    this.recent = recent;
    this.attempted = key.history();
  }

  /** Returns the session with its current history. Any thread may call this method. */
  Sessions.Key key() {
    return key;
  }

  void renew(Db db) throws SQLException {
    long position = recent.position();
    OptionalLong counted = Sessions.renew(db, key, beats);
    if (counted.isEmpty()) {
      resume(db);
      counted = Sessions.renew(db, key, beats);
    }
    beats = counted.orElseThrow(History.Changed::new);
    recent.confirm(position);
  }

  /**
   * Moves the session to the server's current history.
   *
   * @throws StoreException if the session has ended, or the server may have lost one of its writes
   */
  void resume(Db db) throws SQLException {
    try (RecentWrites.Proof proof = recent.beginProof()) {
      Sessions.Inspection found = Sessions.inspect(db, key.id(), proof);
      String stored = found.storedHistory();
      String current = found.currentHistory();
      if (!History.haveSameTables(key.history(), current)) {
        throw regressed("its tables were replaced");
      }
      if (found.beats() < beats || !(stored.equals(key.history()) || stored.equals(attempted))) {
        throw regressed("the server lacks its latest renewal");
      }
      if (current.equals(key.history())) {
        return;
      }
      if (!proof.holdsFor(found.contents())) {
        throw regressed("the server may lack a write that followed its latest renewal");
      }
      attempted = current;
      Sessions.Key moved = new Sessions.Key(key.id(), current);
      Sessions.move(db, moved);
      key = moved;
      log.info("PostgreSQL has restarted or failed over; session {} has lost nothing", key.id());
    }
  }

  private StoreException regressed(String evidence) {
    return new StoreException(
        Outcome.STORE_REGRESSED,
        "session %d is from before a restart, a failover or a restore, and %s"
            .formatted(key.id(), evidence));
  }
}

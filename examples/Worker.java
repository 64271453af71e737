import io.tenure.CoordinationClient;
import io.tenure.Lease;
import io.tenure.SingletonTask;
import io.tenure.fencing.JdbcFencingGuard;
import io.tenure.spi.Backend;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

public class Worker {
  // SQLite allows one writer per file, so the data must not share the file of the election.
  static final String DATA = "jdbc:sqlite:data.db";
  static final JdbcFencingGuard GUARD = JdbcFencingGuard.onTable("tenure_fence");

  public static void main(String[] args) throws Exception {
    try (Connection db = DriverManager.getConnection(DATA)) {
      GUARD.createTable(db);
      db.createStatement().execute("CREATE TABLE IF NOT EXISTS ticks (at TEXT)");
    }
    String store = args.length > 0 ? args[0] : "sqlite:tenure.db";
    var client = CoordinationClient.create(Backend.connect(store));
    var observer = client.election("worker").observe(leader -> leader
        .filter(it -> !it.id().equals(client.candidate()))
        .ifPresent(it -> System.out.println("waiting, because " + it.id() + " leads")));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      observer.close();
      client.close();
    }));

    SingletonTask.start(client.leaderLatch("worker"), lease -> {
      while (lease.isHeld()) {
        writeTick(lease);
        Thread.sleep(1_000);
      }
    });
    Thread.currentThread().join(); // Tenure's own threads do not keep the JVM alive.
  }

  static void writeTick(Lease lease) throws SQLException {
    try (Connection tx = DriverManager.getConnection(DATA)) {
      tx.setAutoCommit(false);
      GUARD.admit(tx, "ticks", lease.token()); // This throws if a newer leader has written.
      tx.createStatement().execute("INSERT INTO ticks VALUES (datetime())");
      tx.commit();
    }
    System.out.println("wrote a tick with token " + lease.token());
  }
}

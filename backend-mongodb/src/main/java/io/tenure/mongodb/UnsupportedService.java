package io.tenure.mongodb;

import com.mongodb.ServerAddress;
import com.mongodb.connection.ClusterSettings;
import io.tenure.spi.ClientLog;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A service that only imitates MongoDB, and that the name of its host gives away. An alias or a
 * tunnel hides it.
 */
enum UnsupportedService {
  COSMOS_DB("Azure Cosmos DB", ".*\\.(cosmos|documents)\\.azure\\.(com|cn|us)\\.?"),
  DOCUMENT_DB("Amazon DocumentDB", ".*\\.docdb(-elastic)?\\.amazonaws\\.com(\\.cn)?\\.?");

  private static final ClientLog log = ClientLog.of(MongoBackend.class);

  private final String title;
  private final Pattern hosts;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  UnsupportedService(String title, String hosts) {
    this.title = title;
    this.hosts = Pattern.compile(hosts, Pattern.CASE_INSENSITIVE);
  }

  static Optional<UnsupportedService> of(ClusterSettings cluster) {
    return Stream.of(values()).filter(service -> service.serves(cluster)).findFirst();
  }

  private boolean serves(ClusterSettings cluster) {
    return Stream.concat(
            Stream.ofNullable(cluster.getSrvHost()),
            cluster.getHosts().stream().map(ServerAddress::getHost))
        .anyMatch(hosts.asMatchPredicate());
  }

  /** Returns the sentence for the health report. */
  String problem() {
    return "the store is %s, which Tenure does not support, so a lock may get two holders: keep the leases in another store"
        .formatted(title);
  }

  /** Logs the problem once in this process, however many clients and drivers there are. */
  void warn() {
    if (!hasWarned.getAndSet(true)) {
      log.warn("{}", problem());
    }
  }
}

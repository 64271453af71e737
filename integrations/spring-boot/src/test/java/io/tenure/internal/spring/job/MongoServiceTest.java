package io.tenure.internal.spring.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.MongoSocketReadException;
import com.mongodb.ServerAddress;
import io.tenure.CoordinationClient;
import io.tenure.FencingToken;
import io.tenure.LeaderService;
import io.tenure.Lease;
import io.tenure.ShardedService;
import io.tenure.inmemory.InMemoryBackend;
import io.tenure.spring.SpringMongoGuard;
import io.tenure.testkit.server.NeedsStore;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.data.mongodb.MongoTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/// The guard of MongoDB with the lease of a service.
@NeedsStore("mongodb")
class MongoServiceTest extends MongoApplications {
  private static final Duration LONG = Duration.ofMinutes(10);

  private final CoordinationClient tenure =
      CoordinationClient.builder(InMemoryBackend.create()).leaseTtl(LONG).build();

  /// Imitates a commit whose answer is lost.
  private static final class Unanswered extends MongoTransactionManager {
    private static final long serialVersionUID = 1L;

    @Override
    protected void doCommit(MongoTransactionObject transaction) throws Exception {
      super.doCommit(transaction);
      throw new MongoSocketReadException("the connection is closed", new ServerAddress());
    }
  }

  @AfterEach
  void closeClient() {
    tenure.close();
  }

  private boolean admit(MongoTransactionManager manager, Lease lease) {
    manager.setDatabaseFactory(database);
    new TransactionTemplate(manager)
        .executeWithoutResult(_ -> new SpringMongoGuard(database).admit(lease));
    return true;
  }

  @Test
  void onlyALostCommitEndsTheTerm() throws Exception {
    LeaderService<String> service =
        LeaderService.start(tenure.leaderLatch("seats"), "one", LONG, _ -> "");
    FencingToken before = service.route(LONG, (lease, _) -> lease.token(), _ -> SUCCESSOR);
    service.route(LONG, (lease, _) -> admit(new MongoTransactionManager(), lease), _ -> false);
    FencingToken same =
        service.route(
            LONG,
            (lease, _) -> {
              assertThatThrownBy(() -> admit(new Unanswered(), lease));
              return lease.token();
            },
            _ -> SUCCESSOR);
    FencingToken after = service.route(LONG, (lease, _) -> lease.token(), _ -> before);

    assertThat(same).isEqualTo(before);
    assertThat(after).isGreaterThan(before);
  }

  @Test
  void theFirstOpeningOfShardsSealsTheRowOfOneLeader() throws Exception {
    ShardedService<Boolean> service =
        ShardedService.start(
            tenure.leaderLatch("seats"),
            1,
            "one",
            LONG,
            (lease, _) -> admit(new MongoTransactionManager(), lease));
    service.route("key", LONG, (_, state) -> state, _ -> false);

    assertThat(marks.highWaterMark("seats"))
        .contains(tenure.election("seats").leader().orElseThrow().token());
  }
}

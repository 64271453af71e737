package io.tenure.mongodb;

import static io.tenure.internal.testkit.Logs.logOf;
import static io.tenure.testkit.Eventually.answer;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.ServerAddress;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.connection.ClusterSettings;
import io.tenure.CoordinationClient;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Isolated("it captures the error stream")
class UnsupportedServiceTest {
  @ParameterizedTest
  @CsvSource({
    "shop.mongo.cosmos.azure.com, COSMOS_DB",
    "SHOP.mongocluster.cosmos.azure.com, COSMOS_DB",
    "shop.documents.azure.com, COSMOS_DB",
    "shop.cluster-1.eu-west-1.docdb.amazonaws.com, DOCUMENT_DB",
    "shop.us-east-1.docdb-elastic.amazonaws.com, DOCUMENT_DB",
    "ec2-1.compute.amazonaws.com,",
    "shop.cosmos.azure.com.example.org,"
  })
  void theHostNamesTheService(String host, UnsupportedService expected) {
    var listed = ClusterSettings.builder().hosts(List.of(new ServerAddress(host))).build();
    var inDns = ClusterSettings.builder().srvHost(host).build();

    assertThat(UnsupportedService.of(listed).orElse(null)).isEqualTo(expected);
    assertThat(UnsupportedService.of(inDns).orElse(null)).isEqualTo(expected);
  }

  /** A real server stands in for the service, under its name. */
  @Test
  @NeedsStore("mongodb")
  void aBorrowedClientGetsOneWarningAndAProblem() {
    try (StoreServer server = Servers.mongodb().start();
        MongoClient borrowed = clientOf("shop.mongo.cosmos.azure.com:" + server.port())) {
      String log = logOf(() -> List.of(borrowed, borrowed).forEach(this::assertProblem));

      assertThat(log).containsOnlyOnce("the store is Azure Cosmos DB");
    }
  }

  private static MongoClient clientOf(String host) {
    return MongoClients.create(
        MongoClientSettings.builder()
            .applyConnectionString(new ConnectionString("mongodb://" + host))
            .inetAddressResolver(any -> List.of(InetAddress.getLoopbackAddress()))
            .build());
  }

  private void assertProblem(MongoClient borrowed) {
    try (var client = CoordinationClient.create(MongoBackend.using(borrowed, "app"))) {
      answer(client.lock("a").acquireAsync()).close();
      assertThat(client.health().problems()).anyMatch(problem -> problem.contains("Cosmos DB"));
    }
  }
}

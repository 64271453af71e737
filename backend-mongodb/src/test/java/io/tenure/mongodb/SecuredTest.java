package io.tenure.mongodb;

import static io.tenure.internal.testkit.FirstConnections.leads;
import static io.tenure.internal.testkit.FirstConnections.refused;
import static io.tenure.internal.testkit.FirstConnections.unavailable;
import static io.tenure.internal.testkit.MongoCommands.run;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.tenure.internal.testkit.Certificates;
import io.tenure.internal.testkit.MongoCommands;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.Servers;
import io.tenure.testkit.server.StoreServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsStore("mongodb")
@Tag("release")
class SecuredTest {
  private static final String FIRST_USER = "{createUser: 'root', pwd: 'canary', roles: ['root']}";

  @Test
  void theRoleOfTheManualSufficesAndEachRefusalSaysWhatToDo() {
    try (StoreServer server = Servers.mongodb().processes().arguments("--auth").start()) {
      run(server, FIRST_USER);
      try (MongoClient admin = MongoClients.create("mongodb://root:canary@" + server.address())) {
        for (String command :
            List.of(
                """
                {createRole: "tenure", roles: [], privileges: [{
                  resource: {db: "app", collection: "tenure_store"}, actions: ["find", "insert", "update"]
                }]}\
                """,
                "{createUser: 'app', pwd: 'canary/', roles: ['tenure']}",
                "{createUser: 'weak', pwd: 'canary', roles: ['read']}")) {
          admin.getDatabase("app").runCommand(Document.parse(command));
        }
      }
      String place = server.address() + "/app";

      leads("mongodb://app:canary%2F@" + place);
      leads("mongodb://root:canary@" + place + "?authSource=admin");
      refused("mongodb://root:canary@" + place, "refused the login", "authSource=admin");
      refused("mongodb://app:canary2@" + place, "check the user and the password");
      refused("mongodb://" + place, "requires the login");
      refused("mongodb://weak:canary@" + place, "app.tenure_store", "readWrite");
    }
  }

  @Test
  void theOptionsThatSkipTheCheckOfTheHostNameAreHonoured(@TempDir Path files) throws Exception {
    Certificates certificates = Certificates.in(files, "dns:other.mongo.invalid");
    try (StoreServer server =
        Servers.mongodb().processes().tls(certificates.forServer(false)).start()) {
      String address = server.url() + "?trust=" + certificates.certificate("authority");

      refused(address, "certificate");
      leads(address + "&tlsInsecure=true");
      leads(address + "&tlsAllowInvalidHostnames=true");
      leads(address + "&sslInvalidHostNameAllowed=true");
      refused(server.url() + "?tls=true&tlsInsecure=true", "trust");
    }
  }

  @Test
  void anSrvAddressTakesItsServersAndItsAuthSourceFromTheDns(@TempDir Path files) throws Exception {
    Certificates certificates = Certificates.in(files, "dns:n1.mongo.invalid");
    Path both = files.resolve("both.pem");
    Files.writeString(
        both,
        Files.readString(certificates.certificate("client"))
            + Files.readString(certificates.key("client")));
    try (StoreServer server =
        Servers.mongodb()
            .processes()
            .arguments("--auth")
            .tls(certificates.forServer(true))
            .start()) {
      MongoCommands.send(
          certificates.context(true).getSocketFactory(),
          server.address(),
          Duration.ofMinutes(1),
          FIRST_USER);
      ImitatedDns.records =
          Map.of(
              "SRV _mongodb._tcp.shop.mongo.invalid",
              "0 0 " + server.port() + " n1.mongo.invalid.",
              "TXT shop.mongo.invalid",
              "authSource=admin");

      leads(
          "mongodb+srv://root:canary@shop.mongo.invalid/app?retryWrites=true&w=majority"
              + ("&tlsCAFile=" + certificates.certificate("authority"))
              + ("&tlsCertificateKeyFile=" + both));
      unavailable("mongodb+srv://root:canary@other.mongo.invalid/app", "SRV");
    }
  }
}

package io.tenure.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.cas.CasBackend;
import io.tenure.testkit.server.ChildProgram;
import io.tenure.testkit.server.NeedsStore;
import io.tenure.testkit.server.StoreServer;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsStore("redis")
@Tag("release")
class ModulePathTest {
  private static final String PROGRAM =
      """
      package app;

      import io.tenure.CoordinationClient;
      import io.tenure.redis.RedisBackend;
      import io.tenure.spi.StoreAddress;

      public class Main {
        public static void main(String[] args) throws Exception {
          StoreAddress.parse("store", "rediss://cache", "").provider().orElseThrow();
          var backend = RedisBackend.builder(args[0]).allowTwoHoldersAfterDataLoss().build();
          try (var client = CoordinationClient.create(backend);
              var lease = client.lock("x").acquire()) {
            System.out.println("holding " + lease.name());
          }
        }
      }
      """;

  @Test
  void aModuleThatRequiresOnlyTheBackendHoldsALock(@TempDir Path directory) throws Exception {
    Path descriptor =
        Files.writeString(
            directory.resolve("module-info.java"), "module app { requires io.tenure.redis; }");
    Path program = Files.writeString(directory.resolve("Main.java"), PROGRAM);
    String classes = directory.resolve("classes").toString();
    String[] arguments = {
      "-p", libraries(), "-d", classes, descriptor.toString(), program.toString()
    };
    ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
    assertThat(javac.run(System.out, System.err, arguments)).isZero();

    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String modules = libraries() + File.pathSeparator + classes;
    try (StoreServer server = Drivers.volatileServer().start();
        ChildProgram app =
            ChildProgram.start(
                new ProcessBuilder(java, "-p", modules, "-m", "app/app.Main", server.url())
                    .redirectErrorStream(true))) {
      assertThat(app.exitCode()).as(app.output()).isZero();
      assertThat(app.output()).contains("holding x");
    }
  }

  private static String libraries() throws Exception {
    List<String> paths = new ArrayList<>();
    for (Class<?> type :
        List.of(
            RedisBackend.class,
            CasBackend.class,
            CoordinationClient.class,
            Class.forName("io.tenure.fencing.JdbcFencingGuard"),
            Class.forName("redis.clients.jedis.Connection"),
            Class.forName("org.slf4j.Logger"),
            Class.forName("org.jspecify.annotations.NullMarked"))) {
      paths.add(
          Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
    }
    return String.join(File.pathSeparator, paths);
  }
}

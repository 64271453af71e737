package io.tenure.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationClient;
import io.tenure.fencing.JdbcFencingGuard;
import io.tenure.testkit.server.ChildProgram;
import io.tenure.testkit.server.NeedsStore;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.Driver;

@NeedsStore("postgresql")
class ModulePathTest extends WithDatabase {
  private static final String PROGRAM =
      """
      package app;

      import io.tenure.CoordinationClient;
      import io.tenure.fencing.JdbcFencingGuard;
      import io.tenure.postgres.PostgresBackend;
      import io.tenure.spi.StoreAddress;

      public class Main {
        public static void main(String[] args) throws Exception {
          JdbcFencingGuard.onTable("tenure_fence");
          StoreAddress.parse("store", "postgres://db", "").provider().orElseThrow();
          // Flyway and Liquibase read the SQL file through the class loader.
          ClassLoader.getSystemResource("io/tenure/postgres/tables.sql").openStream().close();
          try (var client = CoordinationClient.create(PostgresBackend.connect(args[0]));
              var lease = client.lock("x").acquire()) {
            System.out.println("holding " + lease.name());
          }
        }
      }
      """;

  @Test
  void aModuleThatRequiresOnlyTheBackendHoldsALock(@TempDir Path directory) throws Exception {
    Path descriptor = directory.resolve("module-info.java");
    Path program = directory.resolve("Main.java");
    Files.writeString(descriptor, "module app { requires io.tenure.postgres; }");
    Files.writeString(program, PROGRAM);
    String classes = directory.resolve("classes").toString();
    String libraries = libraries();
    ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
    String[] arguments = {
      "-p", libraries, "-d", classes, descriptor.toString(), program.toString()
    };
    assertThat(javac.run(System.out, System.err, arguments)).isZero();

    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String modules = libraries + File.pathSeparator + classes;
    try (ChildProgram app =
        ChildProgram.start(
            new ProcessBuilder(java, "-p", modules, "-m", "app/app.Main", url)
                .redirectErrorStream(true))) {
      assertThat(app.exitCode()).as(app.output()).isZero();
      assertThat(app.output()).contains("holding x");
    }
  }

  private static String libraries() throws URISyntaxException, ClassNotFoundException {
    List<String> paths = new ArrayList<>();
    for (Class<?> type :
        List.of(
            PostgresBackend.class,
            CoordinationClient.class,
            JdbcFencingGuard.class,
            Driver.class,
            Class.forName("org.slf4j.Logger"),
            NullMarked.class)) {
      paths.add(
          Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
    }
    return String.join(File.pathSeparator, paths);
  }
}

package io.tenure.internal.crash;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.internal.queue.Script;
import io.tenure.spi.ClientLog;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full") // It needs Linux.
class CrashWatcherTest {
  @TempDir(factory = CrashSocketTest.OnTmpfs.class)
  Path directory;

  @Test
  void anIgnoredSocketIsNamedInOneWarning() throws IOException {
    CrashWatcher watcher = CrashWatcher.open(new Script().context, directory).orElseThrow();
    PrintStream before = System.err;
    ByteArrayOutputStream logged = new ByteArrayOutputStream();
    System.setErr(new PrintStream(logged, true, UTF_8));
    try (CrashSocket foreign = new CrashSocket(directory, new Kernel("boot"), List.of("other"))) {
      watcher.lookForCrashes();
      watcher.lookForCrashes();

      ClientLog.flush(TimeUnit.SECONDS.toNanos(30));
      assertThat(logged.toString(UTF_8)).containsOnlyOnce("ignores the sockets [" + foreign.tag());
    } finally {
      System.setErr(before);
      watcher.close();
    }
  }
}

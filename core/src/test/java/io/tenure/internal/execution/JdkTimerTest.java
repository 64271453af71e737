package io.tenure.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class JdkTimerTest {
  /// The JDK starts its thread only once, so this test needs a new JVM.
  @Test
  void theThreadHasNeitherTheClassLoaderNorTheGroupOfAnApplication() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classPath = System.getProperty("java.class.path");
    Process jvm = new ProcessBuilder(java, "-cp", classPath, Application.class.getName()).start();

    assertThat(jvm.inputReader().readAllLines()).endsWith("kept: false", "in the root group: true");
  }

  static final class Application {
    static void main() throws Exception {
      CompletableFuture<Thread> timer = new CompletableFuture<>();
      URL[] tenure = {JdkTimer.class.getProtectionDomain().getCodeSource().getLocation()};
      try (URLClassLoader own = new URLClassLoader(tenure, ClassLoader.getPlatformClassLoader())) {
        Thread.currentThread().setContextClassLoader(own);
        own.loadClass(JdkTimer.class.getName()).getMethod("start").invoke(null);
        CompletableFuture.delayedExecutor(1, TimeUnit.NANOSECONDS, Runnable::run)
            .execute(() -> timer.complete(Thread.currentThread()));
        IO.println("kept: " + own.equals(timer.get().getContextClassLoader()));
        IO.println("in the root group: " + (timer.get().getThreadGroup().getParent() == null));
      }
    }
  }
}

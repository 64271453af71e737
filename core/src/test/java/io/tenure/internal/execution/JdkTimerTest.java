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
  void theThreadDoesNotKeepTheClassLoaderOfAnApplication() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classPath = System.getProperty("java.class.path");
    Process jvm = new ProcessBuilder(java, "-cp", classPath, Application.class.getName()).start();

    assertThat(jvm.inputReader().readAllLines()).endsWith("kept: false");
  }

  static final class Application {
    static void main() throws Exception {
      CompletableFuture<ClassLoader> kept = new CompletableFuture<>();
      URL[] tenure = {JdkTimer.class.getProtectionDomain().getCodeSource().getLocation()};
      try (URLClassLoader own = new URLClassLoader(tenure, ClassLoader.getPlatformClassLoader())) {
        Thread.currentThread().setContextClassLoader(own);
        own.loadClass(JdkTimer.class.getName()).getMethod("start").invoke(null);
        CompletableFuture.delayedExecutor(1, TimeUnit.NANOSECONDS, Runnable::run)
            .execute(() -> kept.complete(Thread.currentThread().getContextClassLoader()));
        IO.println("kept: " + own.equals(kept.get()));
      }
    }
  }
}

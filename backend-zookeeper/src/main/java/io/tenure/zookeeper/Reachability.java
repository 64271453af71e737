package io.tenure.zookeeper;

import io.tenure.spi.DaemonThread;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.apache.zookeeper.client.ConnectStringParser;

/** Checks whether any server accepts TCP connections. */
final class Reachability {
  private static final int TIMEOUT_MILLIS = 1_500;

  private Reachability() {}

  /**
   * Connects to all servers in parallel, and blocks for a short time.
   *
   * @param connectString the servers
   * @return the reason why no server can be reached, or empty if at least one can
   */
  static Optional<String> problem(String connectString) {
    Executor threads = task -> DaemonThread.of("tenure-zookeeper-look", task).start();
    List<CompletableFuture<Optional<String>>> all =
        new ConnectStringParser(connectString)
            .getServerAddresses().stream()
                .flatMap(server -> ServerList.resolve(server).stream())
                .map(server -> CompletableFuture.supplyAsync(() -> refusal(server), threads))
                .toList();
    List<Optional<String>> refusals = all.stream().map(CompletableFuture::join).toList();
    return refusals.stream().allMatch(Optional::isPresent)
        ? Optional.of(
            refusals.stream()
                .flatMap(Optional::stream)
                .distinct()
                .collect(
                    Collectors.joining(
                        ", ",
                        "no ZooKeeper server can be reached: ",
                        ServerCheck.UNREACHABLE_ADVICE)))
        : Optional.empty();
  }

  private static Optional<String> refusal(InetSocketAddress server) {
    try (Socket socket = new Socket()) {
      socket.connect(server, TIMEOUT_MILLIS);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          server.getHostString() + ":" + server.getPort() + " (" + e.getMessage() + ")");
    }
  }
}

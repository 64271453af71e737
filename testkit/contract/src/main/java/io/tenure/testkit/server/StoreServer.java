package io.tenure.testkit.server;

import io.tenure.internal.testkit.Poll;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// One node of a store, running or not. Every method that changes it returns when its effect is
/// complete. This class is not thread-safe.
///
/// Its address and its data stay the same through [#stop()], [#kill()] and [#restart()]; [#close()]
/// deletes the data and keeps the log.
///
/// An external node that an environment variable names cannot be controlled. The methods that would
/// change it throw [UnsupportedOperationException], and `close()` does not stop it.
public final class StoreServer implements AutoCloseable {
  /// A first start also creates the server's data, which takes MySQL a minute on a busy machine.
  private static final Duration START_BOUND = Duration.ofMinutes(5);

  private static final int CONNECT_MILLIS = 1_000;
  private static final int LOG_TAIL_CHARS = 4_000;

  private final String name;
  private final StoreType type;
  private final Options options;
  private final NodeRuntime runtime;
  private final NetworkLinks links;
  private final String address;
  private final String statusAddress;
  private String origin;
  private @Nullable String productAndVersion;
  private boolean paused;

  StoreServer(
      String name,
      StoreType type,
      Options options,
      NodeRuntime runtime,
      NetworkLinks links,
      String address,
      String statusAddress,
      String origin) {
    this.name = name;
    this.type = type;
    this.options = options;
    this.runtime = runtime;
    this.links = links;
    this.address = address;
    this.statusAddress = statusAddress;
    this.origin = origin;
  }

  /// Returns the node's name in its cluster.
  ///
  /// @return for example "n1"
  public String name() {
    return name;
  }

  /// Returns where clients connect.
  ///
  /// @return host and port, separated by a colon
  public String address() {
    return address;
  }

  /// Returns the host of [#address()].
  ///
  /// @return the host, without the port
  public String host() {
    return address.substring(0, address.lastIndexOf(':'));
  }

  /// Returns the port of [#address()].
  ///
  /// @return from 1 to 65535
  public int port() {
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }

  /// Returns the node's URL, for clients that take a URL.
  ///
  /// @return the address with `http`, or `https` if it is encrypted; for PostgreSQL a JDBC URL
  public String url() {
    return type.url(address, options);
  }

  /// Returns the node's status address, which is never encrypted: etcd's metrics address, Consul's
  /// HTTP API, or the address for ZooKeeper's four-letter words.
  ///
  /// @return host and port, separated by a colon
  public String statusAddress() {
    return statusAddress;
  }

  /// Returns the server's version and origin.
  ///
  /// @return for example "etcd 3.5.16 (Debian package)"
  /// @throws IllegalStateException if the node has never served
  public String description() {
    if (productAndVersion == null) {
      throw new IllegalStateException(this + " has not served yet");
    }
    return productAndVersion + " (" + origin + ")";
  }

  /// Returns the node's process.
  ///
  /// @return the id of the latest process, or empty if the node has no process on this machine
  public OptionalLong pid() {
    return runtime.pid();
  }

  /// Returns the node's log file, which all its processes append to.
  ///
  /// @return a file; empty if it is not on this machine
  public Optional<Path> log() {
    return runtime.log();
  }

  /// Tells whether the node has a process, paused or not.
  ///
  /// @return false before the first start and after every kind of end
  public boolean isRunning() {
    return runtime.isRunning();
  }

  /// Stops the node gracefully (SIGTERM), and waits until it has stopped. A paused node is resumed
  /// first.
  public void stop() {
    runtime.stop();
    paused = false;
  }

  /// Kills the node (SIGKILL), so that it cannot write anything more.
  public void kill() {
    runtime.kill();
    paused = false;
  }

  /// Pauses the node (SIGSTOP): its connections stay open and the kernel still accepts new ones,
  /// but nothing is answered.
  public void pause() {
    runtime.pause();
    paused = true;
  }

  /// Resumes a paused node (SIGCONT). Does not wait until it serves.
  public void resume() {
    runtime.resume();
    paused = false;
  }

  /// Partitions a follower from the leader, without notifying either: it continues to answer its
  /// clients until it notices. Votes are still delivered. Needs [ServerSetup#isolatable()].
  ///
  /// @throws UnsupportedOperationException if there are no proxies
  public void isolate() {
    if (links.isEmpty()) {
      throw new UnsupportedOperationException(
          this + " has no proxies: see ServerSetup.isolatable()");
    }
    links.cut();
  }

  /// Ends the partition of [#isolate()], and delivers the held bytes. Does nothing if the node is
  /// not isolated.
  public void heal() {
    links.heal();
  }

  /// Starts a stopped node on its data, and does not wait until it serves: in a cluster without a
  /// majority, the first node to return cannot serve yet.
  ///
  /// @throws IllegalStateException if the node is already running
  public void start() {
    runtime.start();
  }

  /// Stops the node if it runs, starts it on its data, and waits until it serves.
  ///
  /// @throws IllegalStateException if the node does not become ready
  public void restart() {
    if (isRunning()) {
      stop();
    }
    start();
    awaitReady();
  }

  /// Stops the node if it runs, starts another version of the store on its data, as an upgrade
  /// does, and waits until it serves.
  ///
  /// @param other as for [ServerSetup#version]
  /// @throws UnsupportedOperationException if the node is not a process of this machine: see
  ///   [ServerSetup#processes()]
  /// @throws IllegalStateException if that version is not available, or the node does not serve
  public void restart(String other) {
    origin = runtime.changeVersion(Versions.resolve(type.store(), other));
    productAndVersion = null;
    restart();
  }

  /// Stops the node, deletes its data, starts it as a new one at the same address, and waits until
  /// it serves. Not possible for external nodes: see [ServerSetup#processes()].
  ///
  /// @throws IllegalStateException if it does not serve
  public void restartEmpty() {
    runtime.discard();
    paused = false;
    start();
    awaitReady();
  }

  /// Waits until the node serves its clients: it has a leader and reports itself healthy.
  ///
  /// @throws IllegalStateException if it ends or takes five minutes; the message has the end of its
  ///   log
  public void awaitReady() {
    await(() -> type.isReady(statusAddress, options) && isReachable() && fetchVersionOnce());
  }

  /// Waits for a step of the node's start, and fails as [#awaitReady] does.
  void await(Poll.Condition step) {
    Poll.holds(
        START_BOUND,
        () -> this + " did not begin to serve; the end of its log:\n" + lastOutput(),
        () -> {
          if (!runtime.isRunning()) {
            throw new IllegalStateException(
                this + " ended instead of serving; the end of its log:\n" + lastOutput());
          }
          return step.holds();
        });
  }

  /// Returns whether the client port accepts connections. A node may report on its status port that
  /// it is healthy before it listens on its client port.
  private boolean isReachable() throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host(), port()), CONNECT_MILLIS);
      return socket.isConnected();
    }
  }

  private boolean fetchVersionOnce() throws IOException {
    if (productAndVersion == null) {
      productAndVersion = type.product(statusAddress) + " " + type.version(statusAddress, options);
      Stores.tested(description());
    }
    return true;
  }

  /// Asks the node whether it leads. A leader that was partitioned or paused may claim so for a
  /// while after another leader was elected.
  ///
  /// @return true if the node claims to lead, and false if it does not lead or does not answer
  public boolean isLeader() {
    if (paused || !isRunning()) {
      return false;
    }
    try {
      return claimsToLead();
    } catch (IOException _) {
      return false;
    }
  }

  /// Like [#isLeader()], but throws if the node does not answer. Any thread may call this method.
  ///
  /// @return whether the node claims to lead
  /// @throws IOException if it does not answer within a second
  public boolean claimsToLead() throws IOException {
    return type.isLeader(statusAddress, options);
  }

  String output() {
    return runtime.output();
  }

  private String lastOutput() {
    String output = output();
    return output.substring(Math.max(0, output.length() - LOG_TAIL_CHARS));
  }

  /// Stops the node and deletes its data; its log is kept. Calling this method again has no effect.
  @Override
  public void close() {
    runtime.discard();
    links.close();
  }

  @Override
  public String toString() {
    return type.store().title() + " " + name + " at " + address;
  }
}

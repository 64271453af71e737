package io.tenure.testkit.server;

import io.tenure.spi.PemFiles;
import io.tenure.spi.StoreAccess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A Kubernetes API server on an etcd: the part that serves custom resources, with the storage of
 * the real one. EndpointSlices and Leases are declared with the rules of the built-in types. There
 * are no other types, no controllers, and no priority levels.
 *
 * <p>Go builds it once for each user, which takes up to ten minutes. It listens on the loopback
 * interface only, and ends with {@link #close()}, at the latest with this JVM. Thread-safe.
 */
public final class KubernetesServer implements AutoCloseable {
  /** The resources by their API groups. */
  private static final Map<String, String> TYPES =
      Map.of("discovery.k8s.io", "endpointslices", "coordination.k8s.io", "leases");

  /** As in {@link NeedsStore} and {@code -Dstores}. */
  static final String ID = "kubernetes";

  static final String TITLE = "Kubernetes API server";
  private static final String VERSION = "1.37.2";
  private static final String FOLDER = ID + "-" + VERSION;
  private static final String ADMIN = "admin";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final StoreServer etcd;
  private final Path directory;
  private final Path root;
  private final int port = Ports.free(Set.of(Port.CLIENT)).values().iterator().next();
  private final int proxyPort = Ports.free(Set.of(Port.CLIENT)).values().iterator().next();
  private final boolean ownsEtcd;
  private final NodeRuntime runtime;
  private @Nullable HttpClient client;

  private KubernetesServer(StoreServer etcd, boolean ownsEtcd, List<String> arguments) {
    this.ownsEtcd = ownsEtcd;
    this.etcd = etcd;
    this.directory = Directories.next(ID);
    this.root = directory.resolve("server");
    List<String> flags = new ArrayList<>();
    flags.add("-port=" + port);
    flags.add("-proxy=" + proxyPort);
    flags.add("-etcd=" + etcd.url());
    flags.add("-data=" + root);
    flags.add("-accounts=" + accounts());
    flags.addAll(arguments);
    this.runtime =
        new ProcessRuntime(
            VERSION, version -> program(), program -> new LaunchSpec(flags, Map.of()), root);
  }

  /**
   * Starts a server with an etcd, and waits until it serves.
   *
   * @param arguments flags of its program, for example {@code -writes=1}, with which it answers all
   *     but one of several simultaneous writes with 429
   * @return the server, to be closed
   * @throws IllegalStateException if it cannot be built or does not serve; the message says why
   */
  public static KubernetesServer launch(String... arguments) {
    program();
    StoreServer etcd = Servers.etcd().processes().unsafeNoFsync().start();
    return new KubernetesServer(etcd, true, List.of(arguments)).started();
  }

  /**
   * Starts a server on an etcd that others may use too, and waits until it serves. It has a memory,
   * a certificate and service accounts of its own.
   *
   * @param etcd a running member without TLS, which is not closed with the server
   * @return the server, to be closed
   * @throws IllegalStateException if it cannot be built or does not serve; the message says why
   */
  public static KubernetesServer launchOn(StoreServer etcd) {
    program();
    return new KubernetesServer(etcd, false, List.of()).started();
  }

  private KubernetesServer started() {
    try {
      start();
      awaitReady();
      return this;
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Whether the program is there already, or this run may take the time to build it. */
  static boolean isAvailable() {
    try {
      return Versions.mayBuild()
          || GoPrograms.of(KubernetesServer.class, FOLDER).orElseThrow().find().isPresent();
    } catch (IOException e) {
      throw new UncheckedIOException("the cache of programs cannot be read", e);
    }
  }

  private static Program program() {
    try {
      Path programs = GoPrograms.build(KubernetesServer.class, FOLDER);
      return new Program(programs.resolve(ID), List.of(), VERSION, "built with Go");
    } catch (IOException e) {
      throw new IllegalStateException("the " + TITLE + " cannot be built: " + e.getMessage(), e);
    }
  }

  /**
   * Returns the server's version and origin.
   *
   * @return for example "Kubernetes API server 1.37.2 (built with Go)"
   */
  public String description() {
    return TITLE + " " + VERSION + " (built with Go)";
  }

  /**
   * Returns the store of all its objects.
   *
   * @return the etcd
   */
  public StoreServer etcd() {
    return etcd;
  }

  private Path accounts() {
    return directory.resolve("accounts");
  }

  /**
   * Returns the port on the address 127.0.0.1.
   *
   * @return from 1 to 65535
   */
  public int port() {
    return port;
  }

  /**
   * Creates a service account, or gives it another Role.
   *
   * @param folder gets the files that a pod finds, {@code token}, {@code namespace} and {@code
   *     ca.crt}; its name is the token
   * @param namespace the pod's
   * @param role the manifest of the account's only Role there, as YAML
   */
  public void allow(Path folder, String namespace, String role) {
    String token = folder.getFileName().toString();
    try {
      Path account = Files.createDirectories(accounts().resolve(token));
      Files.writeString(account.resolve(namespace), role);
      Files.createDirectories(folder);
      Files.writeString(folder.resolve("token"), token);
      Files.writeString(folder.resolve("namespace"), namespace);
      Files.copy(certificate(), folder.resolve("ca.crt"), StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new UncheckedIOException("the service account cannot be written to " + folder, e);
    }
  }

  /**
   * Serves as {@code kubectl proxy} does, without TLS or a token, for a user who may do everything
   * with the Leases of a namespace.
   *
   * @param namespace is added to those of earlier calls
   * @return the port on the address 127.0.0.1, always the same
   */
  public int proxy(String namespace) {
    allow(
        directory.resolve("kubectl"),
        namespace,
        """
        rules:
          - apiGroups: [coordination.k8s.io]
            resources: [leases]
            verbs: [get, list, watch, create, update, patch, delete]
        """);
    return proxyPort;
  }

  /**
   * Ends a service account: its token is no longer accepted.
   *
   * @param folder as for {@link #allow}
   */
  public void revoke(Path folder) {
    Directories.delete(accounts().resolve(folder.getFileName()));
  }

  private Path key() {
    return root.resolve("apiserver.key");
  }

  private Path certificate() {
    return root.resolve("apiserver.crt");
  }

  /**
   * Sends a request as the cluster's administrator, as {@code kubectl} does.
   *
   * @param method for example {@code GET}
   * @param path for example {@code /apis/discovery.k8s.io/v1/namespaces/shop/endpointslices}
   * @param type the body's content type
   * @param body may be empty
   * @return the answer, whatever its status
   * @throws IOException if there is none
   */
  public HttpResponse<String> send(String method, String path, String type, String body)
      throws IOException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
            .timeout(TIMEOUT)
            .header("Authorization", "Bearer " + ADMIN)
            .header("Content-Type", type)
            .method(method, BodyPublishers.ofString(body))
            .build();
    try {
      return client().send(request, BodyHandlers.ofString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for " + this, e);
    }
  }

  private static StoreAccess trust(Path certificate) {
    return new StoreAccess() {
      @Override
      public Optional<Path> trust() {
        return Optional.of(certificate);
      }
    };
  }

  private synchronized HttpClient client() {
    HttpClient present = client;
    if (present == null) {
      present =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .sslContext(PemFiles.context(trust(certificate())))
              .build();
      client = present;
    }
    return present;
  }

  /** Starts a stopped server on its data, and does not wait until it serves. */
  public void start() {
    runtime.start();
  }

  /** Stops the server in good order (SIGTERM). */
  public void stop() {
    runtime.stop();
  }

  /** Kills the server (SIGKILL); its etcd goes on. */
  public void kill() {
    runtime.kill();
  }

  /**
   * Restarts the server with the certificate of a new authority, and waits until it serves. A
   * service account gets that with its next {@link #allow}.
   */
  public void replaceAuthority() {
    kill();
    Directories.delete(certificate());
    Directories.delete(key());
    synchronized (this) {
      client = null;
    }
    start();
    awaitReady();
  }

  /** Stops the server and its etcd, starts both on their data, and waits until they serve. */
  public void restart() {
    // In good order, it would wait for the end of its clients' watches.
    kill();
    etcd.restart();
    start();
    awaitReady();
  }

  /**
   * Waits until the server serves all types, which are declared at its first start.
   *
   * @throws IllegalStateException if it ends or takes a minute; the message names its log
   */
  public void awaitReady() {
    Poll.holds(
        Poll.BOUND,
        () -> this + " does not serve; see " + runtime.log().orElseThrow(),
        () -> {
          if (!runtime.isRunning()) {
            throw new IllegalStateException(
                this + " has ended; see " + runtime.log().orElseThrow());
          }
          // The key is written when the certificate is complete.
          return Files.exists(key()) && servesAll();
        });
    Stores.tested(description());
  }

  private boolean servesAll() throws IOException {
    for (Map.Entry<String, String> type : TYPES.entrySet()) {
      String path = "/apis/" + type.getKey() + "/v1/" + type.getValue();
      if (send("GET", path, "application/json", "").statusCode() != 200) {
        declare(type.getValue());
        return false;
      }
    }
    return true;
  }

  /** Answered with 409 if it was declared before. */
  private void declare(String type) throws IOException {
    Optional<String> text =
        ProgramBuild.resource(KubernetesServer.class, FOLDER + "/" + type + ".yaml");
    HttpResponse<String> answer =
        send(
            "POST",
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
            "application/yaml",
            text.orElseThrow());
    if (answer.statusCode() == 422) {
      throw new IllegalStateException(type + " are not declared rightly: " + answer.body());
    }
  }

  /** Stops the server and its own etcd, and deletes their data but not the logs. Idempotent. */
  @Override
  public void close() {
    runtime.discard();
    if (ownsEtcd) {
      etcd.close();
    }
  }

  @Override
  public String toString() {
    return TITLE + " at 127.0.0.1:" + port;
  }
}

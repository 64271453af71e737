package io.tenure.kubernetes.backend;

import static java.util.Objects.requireNonNull;

import io.tenure.internal.kubernetes.ApiClient;
import io.tenure.internal.kubernetes.Pod;
import io.tenure.internal.kubernetes.TlsFiles;
import io.tenure.spi.Backend;
import io.tenure.spi.ClientSpec;
import io.tenure.spi.StoreConnection;
import io.tenure.spi.Traits;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A backend that keeps everything in objects of the kind {@code Lease} of a Kubernetes cluster, for
 * elections, scheduled jobs and occasional locks.
 *
 * <p>A store is one Lease, which has an annotation for each queue; the fencing token is a number in
 * there. Each session has a Lease of its own, which its client renews. All of a store's changes go
 * to one object, and the cluster's etcd keeps every version of it for minutes. Stay below about one
 * acquisition a second and 32 KiB of cells, and use another store for more.
 *
 * <p>Clients may do everything with Leases of the namespace: get, list, watch, create, patch and
 * delete them.
 *
 * <p>A session ends when the cluster's etcd is restored, or when the Lease is overwritten with an
 * older copy, because its tokens are then no longer valid.
 */
public final class KubernetesBackend implements Backend {
  static final Duration MAX_TTL = Duration.ofHours(1);
  private static final Duration MIN_TTL = Duration.ofSeconds(2);

  /** A session is looked at every quarter of a TTL, and its TTL counts from the first look. */
  private static final Traits TRAITS =
      new Traits(
          "Kubernetes",
          MIN_TTL,
          MAX_TTL,
          Duration.ofSeconds(15),
          1.25,
          Duration.ofSeconds(2),
          64,
          "number in the Lease's annotation");

  private final Settings settings;
  private final Permissions permissions = new Permissions();

  private KubernetesBackend(Settings settings) {
    this.settings = settings;
  }

  /**
   * Creates a backend for a pod, with the store {@code tenure} in its namespace and the files of
   * its service account.
   *
   * @return the backend
   * @throws IllegalStateException if this process does not run in a pod
   */
  public static KubernetesBackend inCluster() {
    return builder().build();
  }

  /**
   * Returns a builder for a backend in a pod. Reads the namespace of its service account, whose
   * folder {@code TENURE_SERVICE_ACCOUNT} in the environment names if it is not the usual one.
   *
   * @return the builder
   * @throws IllegalStateException if this process does not run in a pod
   */
  public static Builder builder() {
    return Builder.inPod(System.getenv(), Pod.accountOf(System.getenv()));
  }

  /**
   * Returns a builder for a backend outside the cluster, or for another one.
   *
   * @param server the API server's address, for example {@code http://127.0.0.1:8001} for {@code
   *     kubectl proxy}
   * @return the builder
   * @throws IllegalArgumentException if the address is malformed
   */
  public static Builder builder(String server) {
    return new Builder(Builder.checked(server), false);
  }

  @Override
  public Traits traits() {
    return TRAITS;
  }

  @Override
  public StoreConnection open(ClientSpec spec) {
    Duration ttl = spec.ttl();
    if (ttl.compareTo(MIN_TTL) < 0 || ttl.compareTo(MAX_TTL) > 0) {
      throw new IllegalArgumentException(
          "leaseTtl must be between %s and %s on Kubernetes, was %s"
              .formatted(MIN_TTL, MAX_TTL, ttl));
    }
    return new Store(settings, permissions, spec);
  }

  @Override
  public String toString() {
    return "KubernetesBackend[" + settings + "]";
  }

  /** Settings of a {@link KubernetesBackend}. */
  public static final class Builder {

    private final URI server;
    private final boolean ownCluster;
    private String namespace = "default";
    private String name = "tenure";
    private ApiClient.Token token = () -> "";
    private TlsFiles files = TlsFiles.NONE;
    private String threads = "tenure-kubernetes";

    private Builder(URI server, boolean ownCluster) {
      this.server = server;
      this.ownCluster = ownCluster;
    }

    /** The builder of a pod with this environment and the files of this service account. */
    static Builder inPod(Map<String, String> environment, Path account) {
      try {
        Pod pod = Pod.of(environment, account);
        return new Builder(pod.server(), true)
            .namespace(pod.namespace())
            .token(pod.token())
            .trust(pod.authorities());
      } catch (IllegalStateException e) {
        throw new IllegalStateException(
            e.getMessage()
                + ". Outside, run 'kubectl proxy' and use kubernetes://127.0.0.1:8001/NAMESPACE,"
                + " or KubernetesBackend.builder(\"http://127.0.0.1:8001\")",
            e);
      } catch (IOException e) {
        throw new IllegalStateException(
            "this pod has no service account in "
                + account
                + ": set automountServiceAccountToken to true",
            e);
      }
    }

    private static URI checked(String server) {
      try {
        URI address = URI.create(server.replaceAll("/+$", ""));
        String scheme = String.valueOf(address.getScheme());
        if (address.getHost() != null
            && address.getRawQuery() == null
            && address.getRawUserInfo() == null
            && (scheme.equals("http") || scheme.equals("https"))) {
          return address;
        }
      } catch (IllegalArgumentException e) {
        // Not repeated, since it may contain a secret.
      }
      throw new IllegalArgumentException(
          "the API server's address must be like https://host:6443 or http://127.0.0.1:8001");
    }

    /**
     * Sets the store's name, {@code tenure} by default, which is that of its Lease. Locks in
     * different stores do not slow each other down, and cannot be taken together.
     *
     * @param store 1 to 30 of {@code a-z 0-9 -}, beginning with a letter and not ending with a
     *     hyphen
     * @return this builder
     * @throws IllegalArgumentException if the name is something else
     */
    public Builder named(String store) {
      if (!Keys.isStore(store)) {
        throw new IllegalArgumentException(
            "a store's name has 1 to 30 of a-z, 0-9 and '-', begins with a letter and does not end"
                + " with '-', but this is '"
                + store
                + "'");
      }
      this.name = store;
      return this;
    }

    /**
     * Sets the namespace of the Leases: by default that of the pod, or {@code default} outside.
     *
     * @param of the namespace's name
     * @return this builder
     * @throws IllegalArgumentException if no namespace can have this name
     */
    public Builder namespace(String of) {
      if (!Keys.isNamespace(of)) {
        throw new IllegalArgumentException(
            "a namespace has 1 to 63 of a-z, 0-9 and '-', but this is '" + of + "'");
      }
      this.namespace = of;
      return this;
    }

    /**
     * Sets the file with the token, which is read for each request, since Kubernetes replaces it.
     *
     * @param file the file
     * @return this builder
     */
    public Builder token(Path file) {
      this.token = ApiClient.Token.in(requireNonNull(file, "file"));
      return this;
    }

    /**
     * Sets a supplier of the token. It is sent as a header, and not logged.
     *
     * @param source called before each request; returns an empty string for no token, and must not
     *     block, since renewals wait for it
     * @return this builder
     */
    public Builder token(Supplier<String> source) {
      this.token = requireNonNull(source, "source")::get;
      return this;
    }

    /**
     * Sets the trusted authorities, instead of those of the JVM. The file may be replaced while
     * clients run.
     *
     * @param certificates a PEM file with certificates of authorities
     * @return this builder
     */
    public Builder trust(Path certificates) {
      this.files = new TlsFiles(Optional.of(certificates), files.certificate(), files.key());
      return this;
    }

    /**
     * Sets the client certificate, for users that have one instead of a token. The files may be
     * replaced while clients run.
     *
     * @param certificates a PEM file with the certificate chain
     * @param key a PEM file with the private key, not encrypted
     * @return this builder
     */
    public Builder identity(Path certificates, Path key) {
      this.files = new TlsFiles(files.trust(), Optional.of(certificates), Optional.of(key));
      return this;
    }

    /** Sets the beginning of the threads' names. */
    Builder threads(String prefix) {
      this.threads = prefix;
      return this;
    }

    /**
     * Creates the backend. Does no I/O.
     *
     * @return the backend
     */
    public KubernetesBackend build() {
      return new KubernetesBackend(
          new Settings(new ApiClient(server, ownCluster, token, files, threads), namespace, name));
    }
  }
}

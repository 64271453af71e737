/** Routes a Kubernetes Service to the leader. */
@org.jspecify.annotations.NullMarked
// The backend's module is compiled later, and it reads java.net.http itself.
@SuppressWarnings({"module", "exports"})
module io.tenure.kubernetes {
  requires java.net.http;
  requires static org.jspecify;
  requires transitive io.tenure.core;

  exports io.tenure.kubernetes;
  exports io.tenure.internal.kubernetes to
      io.tenure.kubernetes.backend;
}

/** Routes a Kubernetes Service to the leader. */
@org.jspecify.annotations.NullMarked
@SuppressWarnings({"module", "exports"}) // The backend is built later, and reads java.net.http.
module io.tenure.kubernetes {
  requires java.net.http;
  requires static org.jspecify;
  requires transitive io.tenure.core;

  exports io.tenure.kubernetes;
  exports io.tenure.internal.kubernetes to
      io.tenure.kubernetes.backend;
}

/** Routes a Kubernetes Service to the leader. */
@org.jspecify.annotations.NullMarked
// The warnings concern the export to the Kubernetes backend's module. That module is compiled
// later, so it is unknown here, and it requires java.net.http itself, whose types the exported
// package uses.
@SuppressWarnings({"module", "exports"})
module io.tenure.kubernetes {
  requires java.net.http;
  requires static org.jspecify;
  requires transitive io.tenure.core;

  exports io.tenure.kubernetes;
  exports io.tenure.internal.kubernetes to
      io.tenure.kubernetes.backend;
}

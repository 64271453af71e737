/** Locks and elections in any store that offers compare-and-swap. */
@org.jspecify.annotations.NullMarked
module io.tenure.cas {
  requires static org.jspecify;
  requires transitive io.tenure.core;

  exports io.tenure.cas;
}

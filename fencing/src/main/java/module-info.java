/** Guards that check fencing tokens at the protected resource. This module needs no backend. */
@org.jspecify.annotations.NullMarked
module io.tenure.fencing {
  requires org.slf4j;
  requires static com.google.errorprone.annotations;
  requires static org.jspecify;
  requires transitive io.tenure.core;
  requires static transitive java.sql;
  requires static transitive jdk.httpserver;

  exports io.tenure.fencing;
}

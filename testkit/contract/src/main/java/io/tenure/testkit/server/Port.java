package io.tenure.testkit.server;

/** The purpose of a port. */
enum Port {
  /** Clients of the store. */
  CLIENT,
  /** Requests for health and leadership, never encrypted. */
  STATUS,
  /** Replication to the other nodes. */
  PEER,
  /** Gossip or votes, if they use a separate port. */
  VOTE
}

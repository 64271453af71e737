package io.tenure.internal.recipe.service;

/// Where the calls for one shard have to go if this replica does not admit them.
sealed interface Direction {
  /// Says who leads, for the message of a call whose time is up.
  String leader();

  /// Another replica serves.
  record Away(Reach reach, String leader) implements Direction {}

  /// Another process serves at this replica's own address. It is usually a dead predecessor.
  record OwnAddress(Reach reach, String leader) implements Direction {}

  /// No replica is known to serve.
  record Nowhere(String leader) implements Direction {}
}

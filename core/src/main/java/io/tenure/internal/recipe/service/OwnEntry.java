package io.tenure.internal.recipe.service;

import static io.tenure.internal.recipe.service.ServiceEntry.ADDRESS;
import static io.tenure.internal.recipe.service.ServiceEntry.FOLLOWS;
import static io.tenure.internal.recipe.service.ServiceEntry.NO;
import static io.tenure.internal.recipe.service.ServiceEntry.SERVED;
import static io.tenure.internal.recipe.service.ServiceEntry.SERVING;
import static java.util.stream.Collectors.joining;

import io.tenure.FencingToken;
import io.tenure.internal.execution.Identity;
import io.tenure.internal.queue.QueueContext;
import io.tenure.internal.recipe.election.Announcer;
import io.tenure.internal.recipe.election.QueuedLatch;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Writes this replica's [ServiceEntry]. A change reaches the store with the next [#publish], or
/// with the next entry. Only the lane uses this class, except for [#check] and [#attachTo].
final class OwnEntry implements Announcer {
  private final QueueContext context;
  private final int shards;
  private final Map<Integer, FencingToken> served = new TreeMap<>();
  private volatile @Nullable QueuedLatch latch;
  private Optional<String> address = Optional.empty();
  private Optional<FencingToken> followed = Optional.empty();
  private String serving = NO;

  /// Prepares the entry of a replica with this number of shards, or 0 for one leader.
  OwnEntry(QueueContext context, int shards) {
    this.context = context;
    this.shards = shards;
  }

  /// Applies the rules for metadata, because the others could not read an entry that is too big.
  void check(String newAddress) {
    if (newAddress.isBlank()) {
      throw new IllegalArgumentException(
          "a service needs the address at which the other replicas reach it, but that is blank");
    }
    byte[] identity = context.config.payload();
    Map<String, String> longest = new HashMap<>(Identity.decode(identity).metadata());
    longest.put(ADDRESS, newAddress);
    longest.put(SERVING, Instant.MAX.toString());
    if (shards > 0) {
      longest.put(SERVED, (shards + "-" + Long.MAX_VALUE + ".").repeat(shards));
    }
    var _ = Identity.withMetadata(identity, Identity.checked(longest));
  }

  /// Takes the latch whose entries carry the lines, before that latch starts.
  void attachTo(QueuedLatch candidate) {
    latch = candidate;
    publish();
  }

  void publish() {
    QueuedLatch candidate = latch;
    if (candidate != null) {
      candidate.announce(this);
    }
  }

  /// Returns the revision of this replica's entry, if it is in the store.
  OptionalLong revision() {
    QueuedLatch candidate = latch;
    return candidate != null ? candidate.revision() : OptionalLong.empty();
  }

  /// Returns whether an entry is this replica's, or that of a predecessor at its address.
  boolean hasAddressOf(ServiceEntry entry) {
    return address.isPresent() && address.equals(entry.address());
  }

  void setAddress(String newAddress) {
    address = Optional.of(newAddress);
  }

  boolean isServing() {
    return !serving.equals(NO);
  }

  void setServing(boolean isServing) {
    Instant now = context.config.clock().instant();
    serving = isServing ? now.truncatedTo(ChronoUnit.MILLIS).toString() : NO;
  }

  void setFollowed(Optional<FencingToken> leader) {
    followed = leader;
  }

  void addServed(int shard, FencingToken token) {
    served.put(shard, token);
  }

  void removeServed(int shard) {
    served.remove(shard);
  }

  @Override
  public String lines() {
    return address.map(it -> Identity.metadata(ADDRESS, it)).orElse("")
        + Identity.metadata(SERVING, serving)
        + followed.map(it -> Identity.metadata(FOLLOWS, it.toString())).orElse("")
        + (shards == 0 ? "" : Identity.metadata(SERVED, servedList()));
  }

  private String servedList() {
    return served.entrySet().stream()
        .map(shard -> shard.getKey() + "-" + shard.getValue())
        .collect(joining("."));
  }
}

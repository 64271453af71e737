package io.tenure.internal.recipe.service;

import io.tenure.Candidate;
import io.tenure.FencingToken;
import io.tenure.internal.recipe.task.ShardedTask;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// What a replica says about its service in its entry of the election. [OwnEntry] writes it.
///
/// @param isServing whether the entry's owner admits calls while it leads
/// @param follows the token of the leader to which the owner may be forwarding calls
/// @param shards the owner's number of shards, or 0 for one leader
/// @param served the tokens of the shards that the owner serves
record ServiceEntry(
    String id,
    FencingToken token,
    Optional<String> address,
    boolean isServing,
    Optional<String> follows,
    int shards,
    Map<Integer, FencingToken> served) {
  static final String ADDRESS = "address";

  /// Since when the entry's owner serves, or "no". A leader without this key counts as serving.
  static final String SERVING = "tenure.serving";

  static final String NO = "no";
  static final String FOLLOWS = "tenure.follows";

  /// The served shards, each as `number-token`, separated by dots.
  static final String SERVED = "tenure.served";

  private static final Pattern COUNT = Pattern.compile("\\d{1,4}");
  private static final Pattern SHARD = Pattern.compile("(\\d{1,4})-(\\d+)");

  /// Reads an entry. Another client has written it, so malformed values count as missing.
  static ServiceEntry of(Candidate candidate) {
    Map<String, String> metadata = candidate.metadata();
    String count = metadata.getOrDefault(ShardedTask.COUNT, "");
    return new ServiceEntry(
        candidate.id(),
        candidate.token(),
        Optional.ofNullable(metadata.get(ADDRESS)),
        !NO.equals(metadata.get(SERVING)),
        Optional.ofNullable(metadata.get(FOLLOWS)),
        COUNT.matcher(count).matches() ? Integer.parseInt(count) : 0,
        served(metadata.getOrDefault(SERVED, "")));
  }

  private static Map<Integer, FencingToken> served(String list) {
    Map<Integer, FencingToken> tokens = new HashMap<>();
    try {
      for (MatchResult shard : SHARD.matcher(list).results().toList()) {
        tokens.put(
            Integer.valueOf(shard.group(1)), FencingToken.of(Long.parseLong(shard.group(2))));
      }
      return tokens;
    } catch (IllegalArgumentException _) {
      return Map.of();
    }
  }
}

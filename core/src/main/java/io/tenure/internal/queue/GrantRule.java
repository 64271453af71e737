package io.tenure.internal.queue;

import io.tenure.spi.Entry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Decides which entries of a queue hold: one rule for all locks and elections.
 *
 * <p>An entry's kind says how many holders it tolerates, itself included: {@code w} one, {@code
 * s10} ten, {@code r} any number. The holders are always the front of the queue, and no later
 * arrival or departure revokes a grant. A waiting writer blocks later readers, so no entry starves.
 *
 * <p>It only answers. {@link QueueEntry} and {@link Predecessors} ask it for the store's queue, and
 * {@link Contender} grants; {@link LocalQueues} asks who may enter that queue, and an operator's
 * list who holds.
 */
public final class GrantRule {
  /** The kind of an entry that tolerates no other holder. */
  public static final String EXCLUSIVE = "w";

  /** The kind of an entry that tolerates any number of holders beside it. */
  public static final String READER = "r";

  /** The longest kind has eight characters. */
  public static final int MAX_HOLDERS = 9_999_999;

  private static final Pattern PERMITS = Pattern.compile("s[1-9][0-9]{0,6}");

  private GrantRule() {}

  /** The kind of an entry that tolerates a number of holders, itself included. */
  public static String sharedBy(int holders) {
    return holders == 1 ? EXCLUSIVE : "s" + holders;
  }

  /** An entry is granted when fewer entries are ahead of it than it and each of them tolerates. */
  public static <T> boolean grants(String kind, Collection<T> ahead, Function<T, String> kindOf) {
    int limit = limit(kind);
    for (T other : ahead) {
      limit = Math.min(limit, limit(kindOf.apply(other)));
    }
    return ahead.size() < limit;
  }

  /**
   * The entries to watch while an entry is blocked: no grant becomes possible before one of them is
   * deleted.
   *
   * <p>The entry is blocked by the last exceeded limit ahead, or by its own. It watches as many
   * entries as that limit allows, including the one with the limit.
   */
  static List<Entry> blockers(String kind, List<Entry> ahead) {
    int blocking = ahead.size() - 1;
    while (blocking >= 0 && limit(ahead.get(blocking).kind()) > ahead.size()) {
      blocking--;
    }
    int limit = limit(blocking < 0 ? kind : ahead.get(blocking).kind());
    int first = ahead.size() - limit;
    List<Entry> blockers = new ArrayList<>(ahead.subList(first, ahead.size()));
    if (blocking >= 0 && blocking < first) {
      blockers.set(0, ahead.get(blocking));
    }
    return blockers;
  }

  /** How many holders an entry tolerates; one for an unknown kind. */
  private static int limit(String kind) {
    if (kind.equals(EXCLUSIVE)) {
      return 1;
    }
    if (kind.equals(READER)) {
      return Integer.MAX_VALUE;
    }
    return PERMITS.matcher(kind).matches() ? Integer.parseInt(kind.substring(1)) : 1;
  }
}

package io.tenure.internal.queue;

import io.tenure.spi.Entry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Decides which entries of a queue hold the lock. All locks and elections use this one rule.
 *
 * <p>An entry's kind sets its limit, which is the number of simultaneous holders that it allows,
 * including itself: {@code w} allows one, {@code s10} allows ten, and {@code r} allows any number.
 * The holders are always at the front of the queue, and no later arrival or departure revokes a
 * grant. A waiting writer blocks later readers, so no entry starves.
 *
 * <p>The rule has no side effects. {@link QueueEntry} and {@link Predecessors} apply it to the
 * store's queue, and {@link Contender} then grants the lock. {@link LocalQueues} uses it to decide
 * which contenders may enter the store's queue, and the listing for operators uses it to show the
 * holders.
 */
public final class GrantRule {
  /** The kind of an entry that allows no other holder. */
  public static final String EXCLUSIVE = "w";

  /** The kind of an entry that allows any number of other holders. */
  public static final String READER = "r";

  /** The largest limit that fits into a kind, which has at most eight characters. */
  public static final int MAX_HOLDERS = 9_999_999;

  private static final Pattern PERMITS = Pattern.compile("s[1-9][0-9]{0,6}");

  private GrantRule() {}

  /** Returns the kind of an entry that allows this number of holders, including itself. */
  public static String sharedBy(int holders) {
    return holders == 1 ? EXCLUSIVE : "s" + holders;
  }

  /**
   * Returns whether an entry is granted. That is the case when the number of entries ahead of it is
   * below both its own limit and the limit of each of those entries.
   */
  public static <T> boolean grants(String kind, Collection<T> ahead, Function<T, String> kindOf) {
    int limit = limit(kind);
    for (T other : ahead) {
      limit = Math.min(limit, limit(kindOf.apply(other)));
    }
    return ahead.size() < limit;
  }

  /**
   * Returns the entries that a blocked entry must watch. It cannot be granted before one of them is
   * deleted.
   *
   * <p>An entry's limit is the number of simultaneous holders that it allows. This method finds the
   * last entry ahead whose limit would be exceeded if the blocked entry held the lock too. If there
   * is no such entry, the blocked entry's own limit blocks it. For a limit of n, the result is the
   * last n entries ahead. If the entry that sets the limit is further ahead than those entries, it
   * replaces the first of them.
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

  /** Returns how many holders an entry of this kind allows. An unknown kind counts as exclusive. */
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

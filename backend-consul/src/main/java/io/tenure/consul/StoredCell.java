package io.tenure.consul;

import io.tenure.Versioned;
import io.tenure.spi.Mutation;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A snapshot of a cell that is stored under two keys: the new key, and the {@linkplain Keys old
 * key} that Tenure's first version uses.
 *
 * <p>Clients of the first version read and write only the old key. New clients write both keys in
 * one transaction while the agent accepts the old key, and otherwise only the new key. Every write
 * of a new client is conditional on the new key, so two new clients never overwrite each other,
 * whichever agents they use. The key with the most recent write holds the cell's value. A client
 * can always compare the two keys, because every agent returns the old key when it reads a prefix
 * without percent escapes. The flags of the new key say how to interpret an old key that is missing
 * or older.
 *
 * @param key the new key, if it exists
 * @param old the old key, if it exists
 * @param isOldAccepted whether the agent accepts the old key in a write
 */
record StoredCell(Optional<Pair> key, Optional<Pair> old, boolean isOldAccepted) {
  private static final byte[] NOTHING = {};

  /** The value was written to the new key only. The old key may still hold an earlier value. */
  private static final int ALONE = 0;

  /**
   * The value was written to both keys. If the old key is missing, an old client deleted the cell.
   */
  private static final int COPIED = 1;

  /** The cell was deleted, but its old key could not be removed. */
  private static final int DELETED = 2;

  private static final int STATES = 4;

  /**
   * Returns the state in the two lowest bits of the new key's flags: {@link #ALONE}, {@link
   * #COPIED} or {@link #DELETED}. The other bits hold the index that the write replaced, which
   * makes each write unique.
   */
  private static int state(Pair key) {
    long flags = Long.parseUnsignedLong(String.valueOf(key.flags()));
    return (int) Long.remainderUnsigned(flags, STATES);
  }

  private static long flags(int state, long replaced) {
    return STATES * replaced + state;
  }

  Optional<Versioned> content() {
    return current().map(pair -> new Versioned(pair.bytes(), pair.modifyIndex()));
  }

  private Optional<Pair> current() {
    if (key.isEmpty() || index(old) > index(key)) {
      return old;
    }
    return switch (state(key.get())) {
      case DELETED -> Optional.empty();
      case COPIED -> old.isPresent() ? key : Optional.empty();
      default -> key;
    };
  }

  private static long index(Optional<Pair> pair) {
    return pair.map(Pair::modifyIndex).orElse(0L);
  }

  /** Adds a write to a transaction, which fails if one of the keys has changed. */
  void add(Transaction transaction, Keys keys, Mutation write, Supplier<String> session) {
    String own = keys.cell(write.key());
    String copy = keys.oldCell(write.key());
    int state = isOldAccepted ? COPIED : ALONE;
    if (write.next().isEmpty()) {
      delete(transaction, own, copy);
    } else if (write.ephemeral() && content().isEmpty()) {
      if (old.isPresent() && !isOldAccepted) {
        throw new StoreException(
            Outcome.REFUSED,
            "cannot write " + write.key() + " for a session: this agent cannot delete " + copy);
      }
      remove(transaction, own, key).lock(own, write.next().get(), session.get(), flags(state, 0));
      if (isOldAccepted) {
        remove(transaction, copy, old).lock(copy, write.next().get(), session.get());
      }
    } else {
      transaction.replace(own, write.next().get(), index(key), flags(state, index(key)));
      if (isOldAccepted) {
        transaction.replace(copy, write.next().get(), index(old));
      }
    }
  }

  private void delete(Transaction transaction, String own, String copy) {
    if (old.isPresent() && (key.isEmpty() || !isOldAccepted)) {
      // The new key is kept with an empty value and marked as deleted. That shows the deletion to
      // clients whose agents refuse the old key, the key that Tenure's first version uses.
      transaction.replace(own, NOTHING, index(key), flags(DELETED, index(key)));
    } else {
      remove(transaction, own, key);
    }
    if (isOldAccepted) {
      remove(transaction, copy, old);
    }
  }

  private static Transaction remove(Transaction transaction, String key, Optional<Pair> found) {
    return found.isPresent()
        ? transaction.checkIndex(key, index(found)).delete(key)
        : transaction.checkNotExists(key);
  }
}

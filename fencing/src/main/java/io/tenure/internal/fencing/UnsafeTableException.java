package io.tenure.internal.fencing;

import java.sql.SQLNonTransientException;

/** Refuses a guard's table that keeps no row lock until the commit, and survives a rollback. */
public final class UnsafeTableException extends SQLNonTransientException {
  private static final long serialVersionUID = 1L;

  public UnsafeTableException(String table, String engine) {
    super(
        "the guard's table cannot fence anything, because its engine %s has no transactions: run ALTER TABLE %s ENGINE=InnoDB"
            .formatted(engine, table));
  }
}

package io.tenure.internal.cas;

/**
 * A factory of drivers implements this interface if a server can take another identity without
 * losing a write. The engine then stores the new identity in the layout, and begins no pause.
 */
@FunctionalInterface
public interface ChangingIdentity {
  /**
   * Tells whether two identities are equal, or the later one proves that the server has kept all
   * writes since it had the earlier one. Any thread may call this method, and it must not block.
   */
  boolean isSameServer(String earlier, String later);
}

package io.tenure.spring;

import io.tenure.Lease;

/**
 * Gives a method that is annotated with {@link WithLock} access to its lease.
 *
 * <pre><code>
 * &#64;WithLock(name = "exports")
 * public void export() {
 *   Lease lease = CurrentLease.get();
 *   storage.upload(report(), lease.token());
 * }
 * </code></pre>
 */
public final class CurrentLease {
  private CurrentLease() {}

  /**
   * Returns the lease of the innermost method with {@link WithLock} in the calling thread.
   * Asynchronous methods call this before they return their future or {@code Mono}.
   *
   * @return the lease, which the method must not close. If some of the method's names were already
   *     held by an outer method, this is the lease of the other names
   * @throws IllegalStateException if no such method is on the stack
   */
  public static Lease get() {
    return LockedCall.innermost()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "no method with @WithLock is running in this thread; call the method from another bean"))
        .lease();
  }
}

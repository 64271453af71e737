package io.tenure.internal.warning;

import io.tenure.Lease;

/** A client that an integration can tell which of its leases protect no work. */
public interface IdleLeases {
  /** Keeps a lease out of the warning that the client was closed while locks were in use. */
  void markIdle(Lease lease);
}

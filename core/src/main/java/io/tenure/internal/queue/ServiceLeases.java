package io.tenure.internal.queue;

import io.tenure.FencingToken;
import io.tenure.Lease;
import io.tenure.OutcomeUnknownException;
import io.tenure.Subscription;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// What a service and the guards tell each other through the service's lease. Other leases take no
/// notice of these calls, which any thread may make.
public final class ServiceLeases {
  private ServiceLeases() {}

  /// Begins to watch the commits of a lease for a [CommitDoubt].
  ///
  /// @param isInCall tells a call from a thread of the state, which writes for many calls
  /// @param endTerm runs in the thread whose commit got no clear answer
  public static void watchCommits(
      HeldLease lease, BooleanSupplier isInCall, Consumer<OutcomeUnknownException> endTerm) {
    lease.doubt = Optional.of(new CommitDoubt(isInCall, endTerm));
  }

  /// Returns whether the lease is that of a service whose state has been opened.
  public static boolean areCommitsWatched(Lease lease) {
    return doubtOf(lease).isPresent();
  }

  /// Reports that this thread's guarded commit got no clear answer.
  public static void commitLost(Lease lease, OutcomeUnknownException outcome) {
    doubtOf(lease).ifPresent(doubt -> doubt.raise(outcome));
  }

  static void refuseAfterLostCommit(Lease lease) {
    doubtOf(lease).ifPresent(doubt -> doubt.refuse(lease));
  }

  private static Optional<CommitDoubt> doubtOf(Lease lease) {
    return LeaseView.unwrap(lease) instanceof HeldLease held ? held.doubt : Optional.empty();
  }

  /// Makes guards admit these [FormerRows] with the lease, until the result is closed.
  public static Subscription admitFormerRows(HeldLease lease, Map<String, FencingToken> tokens) {
    lease.formerRows = new FormerRows(tokens, true);
    return () -> lease.formerRows = new FormerRows(tokens, false);
  }

  public static FormerRows formerRows(Lease lease) {
    return LeaseView.unwrap(lease) instanceof HeldLease held ? held.formerRows : FormerRows.NONE;
  }
}

package io.tenure.internal.spring.lock.jpa;

import io.tenure.Lease;
import io.tenure.internal.spring.Libraries;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The refresh for one call of guarded work. Without Hibernate, it does nothing. The work's thread
/// calls the methods in their order.
public final class GuardedRefresh implements AutoCloseable {
  private final Refresh settings;
  private final Lease lease;
  private final Object work;
  private final List<RefreshedCall> calls = new ArrayList<>();

  /// @param work the application's lambda, which may have captured entities
  /// @param warnings logs each sentence once
  public GuardedRefresh(boolean isOn, Lease lease, Object work, Consumer<String> warnings) {
    this.settings =
        new Refresh(
            isOn && Libraries.HAS_HIBERNATE,
            /* isIntended= */ false,
            warning -> warnings.accept("guarded work: " + warning),
            reason -> "guarded work is refused: " + reason);
    this.lease = lease;
    this.work = work;
  }

  /// Refreshes the sessions on MySQL and MariaDB, where a transaction's first read would fix its
  /// snapshot.
  public void beforeTransaction() {
    begin(/* isOnMySql= */ true);
  }

  /// Refreshes the other sessions. The guard has waited for a former holder's commit.
  public void afterGuard() {
    begin(/* isOnMySql= */ false);
  }

  private void begin(boolean isOnMySql) {
    if (settings.isOn()) {
      for (RefreshedCall call : RefreshedCall.ofGuardedWork(settings, work)) {
        if (call.isOnMySql() == isOnMySql) {
          calls.add(call);
          call.beginWith(lease);
        }
      }
    }
  }

  /// Fails if the work has made a change that cannot be saved.
  public void beforeCommit() {
    for (RefreshedCall call : calls) {
      call.settle();
    }
  }

  /// Gives the caller back what the work has borrowed.
  @Override
  public void close() {
    for (RefreshedCall call : calls) {
      call.end();
    }
  }
}

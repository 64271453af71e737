package io.tenure.internal.spring.lock.jpa;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Something that only locked methods may change. While other code runs, a *ban* applies.
abstract sealed class Reservation permits MovedVersion, NewElements {
  /// @param message why a change fails
  /// @param isForArgument whether it applies to a method that was given the entity, and not to a
  ///   caller
  record Ban(String message, boolean isForArgument) {}

  private Ban ban;

  /// Tells whether there is a change since the ban began. It is null while the ban is lifted.
  private @Nullable Predicate<Changes> isChanged;

  Reservation(String name) {
    ban = new Ban(Watch.cannotSave(name), /* isForArgument= */ false);
  }

  /// Returns what tells whether a later moment has other changes than this one.
  abstract Predicate<Changes> laterChange(Ban ban, Changes now);

  /// Returns whether the application has detached or read again what is reserved.
  abstract boolean isOver();

  /// Runs when no ban will end any more, because of a violation, a rollback or a cleared session.
  void abandon() {}

  final void impose(Ban ban, Changes now) {
    this.ban = ban;
    isChanged = isOver() ? null : laterChange(ban, now);
  }

  /// Returns the ban that has applied so far.
  final Ban lift() {
    isChanged = null;
    return ban;
  }

  final boolean isBanned() {
    return isChanged != null;
  }

  /// Accepts all changes so far.
  final void renewBan(Changes now) {
    if (isBanned()) {
      impose(ban, now);
    }
  }

  final boolean isViolated(Changes now) {
    return isChanged != null && !isOver() && isChanged.test(now);
  }

  final String message() {
    return ban.message();
  }
}

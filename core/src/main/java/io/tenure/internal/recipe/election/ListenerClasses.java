package io.tenure.internal.recipe.election;

import io.tenure.LeadershipListener;
import io.tenure.Lease;
import io.tenure.LossReason;
import java.lang.reflect.Modifier;

/// Tells from a listener's class whether the listener has work or only watches.
final class ListenerClasses {
  private static final String SPRING_SUBCLASS = "$$SpringCGLIB$$";

  private ListenerClasses() {}

  /// A listener that runs something has to stop it in `resigning`. Any other only watches.
  static boolean hasWork(Class<?> type) {
    return mayImplement(type, "resigning", Lease.class) && !isProxyOfWatcher(type);
  }

  /// Spring's proxy of a class overrides every method, so only that class tells. An abstract or
  /// empty one tells nothing, because a lazy proxy knows only the type that was injected.
  private static boolean isProxyOfWatcher(Class<?> type) {
    Class<?> proxied = type.getSuperclass();
    return type.getName().contains(SPRING_SUBCLASS)
        && !Modifier.isAbstract(proxied.getModifiers())
        && (mayImplement(proxied, "elected", Lease.class)
            || mayImplement(proxied, "lost", Lease.class, LossReason.class))
        && !mayImplement(proxied, "resigning", Lease.class)
        && !mayImplement(proxied, "released", Lease.class);
  }

  private static boolean mayImplement(Class<?> type, String method, Class<?>... parameters) {
    try {
      return type.getMethod(method, parameters).getDeclaringClass() != LeadershipListener.class;
    } catch (NoSuchMethodException | LinkageError _) {
      // A native image may hide the method, and another method may name a class that is missing.
      return true;
    }
  }
}

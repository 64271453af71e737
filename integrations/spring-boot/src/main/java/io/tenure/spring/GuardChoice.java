package io.tenure.spring;

import io.tenure.Lease;
import io.tenure.internal.spring.Fencing;
import io.tenure.internal.spring.store.DatabaseStore;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Chooses the guards of a fenced job or method. The class is loaded only if the application has
 * one, because spring-jdbc is optional.
 */
final class GuardChoice {
  private GuardChoice() {}

  /** Implements {@link Fencing#guard}. */
  static Runnable guard(ConfigurableListableBeanFactory beans, Map<String, Lease> leases) {
    SpringLeaseGuard leaseGuard = leaseGuard(beans);
    // Find out whether the leases are stored in the application's PostgreSQL database. If the
    // DatabaseStore bean exists, the application's database is the store. If it does not, the
    // client may still have been configured with that database, so look for the leases there.
    boolean sameDatabase =
        (beans.getSingleton(DatabaseStore.BEAN) instanceof DatabaseStore store
                && store.isPostgres())
            || (leaseGuard != null && leases.values().stream().allMatch(leaseGuard::canRequire));
    if (leaseGuard == null || !sameDatabase) {
      return admit(beans, leases);
    }
    // The lease guard alone does not stop a former leader that runs an older version of Tenure,
    // because that version only checks its token against the fencing table (admit). The former
    // leader is refused only if its successor has raised the token in that table, so also call
    // admit if the table exists.
    Runnable admit =
        fenceTables(beans).anyMatch(leaseGuard::hasTable) ? admit(beans, leases) : () -> {};
    return () -> {
      leases.values().stream().distinct().forEach(leaseGuard::require);
      admit.run();
    };
  }

  private static Runnable admit(ConfigurableListableBeanFactory beans, Map<String, Lease> leases) {
    SpringFencingGuard guard = beans.getBean(SpringFencingGuard.class);
    return () -> leases.forEach(guard::admit);
  }

  /**
   * Returns the {@link SpringLeaseGuard} bean, or null if there is no unique usable bean. The
   * auto-configured guard is unusable if the application has several data sources and none is
   * primary.
   */
  private static @Nullable SpringLeaseGuard leaseGuard(ConfigurableListableBeanFactory beans) {
    boolean isOurs = isAutoConfigured(beans, "springLeaseGuard");
    return isOurs && beans.getBeanProvider(DataSource.class).getIfUnique() == null
        ? null
        : beans.getBeanProvider(SpringLeaseGuard.class).getIfUnique();
  }

  /**
   * Returns the name of the {@link SpringFencingGuard}'s table, if there is such a guard. For the
   * auto-configured guard it returns the default name without creating the bean, because creating
   * the bean would create the table.
   */
  private static Stream<String> fenceTables(ConfigurableListableBeanFactory beans) {
    return isAutoConfigured(beans, "springFencingGuard")
        ? Stream.of(SpringFencingGuard.DEFAULT_TABLE)
        : Optional.ofNullable(beans.getBeanProvider(SpringFencingGuard.class).getIfUnique())
            .map(SpringFencingGuard::table)
            .stream();
  }

  private static boolean isAutoConfigured(ConfigurableListableBeanFactory beans, String name) {
    return beans.containsBeanDefinition(name)
        && String.valueOf(beans.getBeanDefinition(name).getFactoryBeanName())
            .startsWith(TenureAutoConfiguration.class.getName());
  }
}

package io.tenure.internal.spring.job;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.tenure.spring.LeaderScheduled;
import java.lang.reflect.Method;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.scheduling.support.DefaultScheduledTaskObservationConvention;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import org.springframework.scheduling.support.ScheduledTaskObservationDocumentation;

/**
 * Runs an attempt of a job in the observation that Spring uses for {@code @Scheduled}, so that
 * traces and dashboards keep working when a method moves to Tenure.
 */
final class ObservedAttempt {
  /** Tenure's own log writes in another thread, which has no trace id. */
  private static final Logger log = LoggerFactory.getLogger(LeaderScheduled.class);

  private final ObservationRegistry registry;
  private final String job;
  private final Object bean;
  private final Method method;

  ObservedAttempt(BeanFactory beans, String job, Object bean, Method method) {
    this.registry =
        beans
            .getBeanProvider(ObservationRegistry.class)
            .getIfUnique(() -> ObservationRegistry.NOOP);
    this.job = job;
    this.bean = bean;
    this.method = method;
  }

  void run(FencedRun.Body attempt) throws Throwable {
    if (registry.isNoop()) {
      attempt.run();
      return;
    }
    ScheduledTaskObservationContext context = new ScheduledTaskObservationContext(bean, method);
    Observation observation =
        ScheduledTaskObservationDocumentation.TASKS_SCHEDULED_EXECUTION
            .observation(
                null, new DefaultScheduledTaskObservationConvention(), () -> context, registry)
            .highCardinalityKeyValue("tenure.job", job);
    observation.<Throwable>observeChecked(
        () -> {
          try {
            attempt.run();
            context.setComplete(true);
          } catch (Throwable e) {
            if (!(e instanceof InterruptedException)) {
              log.warn("job '{}': the attempt has ended with {}", job, e.getClass().getName());
            }
            throw e;
          }
        });
  }
}

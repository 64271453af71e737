package io.tenure.internal.spring.job;

import io.tenure.internal.address.SettingText;
import io.tenure.internal.spring.AnnotatedMethods;
import io.tenure.internal.spring.BeanTypes;
import io.tenure.internal.spring.Libraries;
import io.tenure.spring.LeaderOnly;
import io.tenure.spring.LeaderScheduled;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Checks the annotations of the beans that Spring has not created, so that a mistake fails the
 * start and not a later request. It creates none of these beans, and therefore evaluates no
 * expression. An attribute whose value is not known yet is left to the creation of its bean.
 */
record UncreatedJobs(ConfigurableListableBeanFactory beans) {
  /** Says that an attribute has an expression, or a placeholder without a value. */
  private static final class UnknownValue extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /**
   * Throws for the first mistake.
   *
   * @param jobsAreEnabled whether this replica runs jobs, and so has the beans that they need
   */
  void check(boolean jobsAreEnabled) {
    BeanTypes.knownClasses(beans)
        .forEach((name, type) -> {
          LeaderBean.refuseMisplacedIn(type);
          LeaderBean.annotationOf(beans, name).ifPresent(bean -> check(name, bean));
          jobsOf(type).forEach((method, job) -> check(type, method, job, jobsAreEnabled));
        });
  }

  private void check(String beanName, LeaderOnly annotation) {
    try {
      RunLimits.duration("drainWithin", valueOrBlank(annotation.drainWithin()));
    } catch (IllegalArgumentException e) {
      throw LeaderBean.mistake(beanName, e);
    }
  }

  private void check(Class<?> type, Method method, LeaderScheduled job, boolean jobsAreEnabled) {
    try {
      RunLimits.of(job, false, this::valueOrBlank);
      String cron = valueOrBlank(job.cron());
      if (!cron.isEmpty()) {
        CronSchedule.ofAttribute(cron, "UTC");
      }
      OtherTriggers.refuse(method, job, this::value);
      if (jobsAreEnabled && isFencedAndEnabled(job)) {
        new FencedSetup(beans, type, method, DeclaredTransaction.expected(beans, type, method))
            .check();
      }
    } catch (UnknownValue e) {
      // The value may come later, or the application may never use the bean.
    } catch (IllegalArgumentException e) {
      throw ScheduledMethod.mistake(method, e);
    }
  }

  /** Like {@link ScheduledMethod#usesRow}, for any of these jobs. */
  boolean useRow(String row) {
    return BeanTypes.knownClasses(beans).values().stream()
        .flatMap(type -> jobsOf(type).entrySet().stream())
        .anyMatch(job -> usesRow(job.getKey(), job.getValue(), row));
  }

  private boolean usesRow(Method method, LeaderScheduled job, String row) {
    try {
      return isFencedAndEnabled(job)
          && !ScheduledMethod.takesKey(method)
          && value(job.name()).equals(row);
    } catch (UnknownValue e) {
      return false;
    }
  }

  private boolean isFencedAndEnabled(LeaderScheduled job) {
    return job.fenced() && Libraries.CAN_FENCE && !ScheduledMethod.isOff(job, this::value);
  }

  private static Map<Method, LeaderScheduled> jobsOf(Class<?> type) {
    return AnnotatedMethods.ofReadable(type, LeaderScheduled.class);
  }

  private String value(String attribute) {
    return knownValue(attribute).orElseThrow(UnknownValue::new);
  }

  private String valueOrBlank(String attribute) {
    return knownValue(attribute).orElse("");
  }

  private Optional<String> knownValue(String attribute) {
    try {
      return Optional.ofNullable(beans.resolveEmbeddedValue(attribute))
          .filter(text -> !text.contains("${") && !text.contains("#{"))
          .map(SettingText::strip);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}

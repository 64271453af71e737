package io.tenure.internal.spring;

import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** Looks at the beans that Spring has not created, and never creates a bean. */
public final class BeanTypes {
  private BeanTypes() {}

  /** Returns the names of the beans that are no existing singletons. */
  public static Stream<String> uncreated(ConfigurableListableBeanFactory beans) {
    return Stream.of(beans.getBeanNamesForType(Object.class, true, false))
        .filter(name -> !beans.containsSingleton(name));
  }

  public static Optional<Class<?>> of(ConfigurableListableBeanFactory beans, String name) {
    try {
      return Optional.ofNullable(beans.getType(name, false));
    } catch (BeansException | LinkageError e) {
      // The bean's type cannot be determined. Spring reports that failure itself if anything ever
      // uses the bean.
      return Optional.empty();
    }
  }
}

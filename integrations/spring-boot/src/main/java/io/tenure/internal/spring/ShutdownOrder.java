package io.tenure.internal.spring;

import io.tenure.CoordinationClient;
import io.tenure.internal.spring.store.MongoEventLoops;
import io.tenure.spi.Backend;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.ClassUtils;

/**
 * Makes the clients close last, followed only by the beans that they may borrow. Spring does not
 * know that a bean with an annotation needs a client, and would end the lock of a task for which an
 * executor or a {@code @PreDestroy} method still waits.
 *
 * <p>When Spring is about to close a client, this processor first destroys the remaining beans in
 * Spring's own order, which is the reverse of their creation.
 */
public final class ShutdownOrder implements DestructionAwareBeanPostProcessor, PriorityOrdered {
  /**
   * What a client or its driver may use although Spring knows of no dependency, for example after a
   * lookup through an {@code ObjectProvider}.
   */
  private static final List<String> STORE_TYPES =
      List.of(
          Backend.class.getName(),
          MongoEventLoops.class.getName(),
          "javax.sql.DataSource",
          "com.mongodb.client.MongoClient",
          "io.etcd.jetcd.Client",
          "org.apache.curator.framework.CuratorFramework",
          "org.springframework.boot.autoconfigure.mongo.MongoClientSettingsBuilderCustomizer",
          "org.springframework.boot.mongodb.autoconfigure.MongoClientSettingsBuilderCustomizer",
          "org.testcontainers.lifecycle.Startable");

  private final ConfigurableApplicationContext context;
  private final ConfigurableListableBeanFactory beans;
  private final Set<String> created = Collections.synchronizedSet(new LinkedHashSet<>());

  /** The beans that are still to be destroyed. Only the closing thread uses this field. */
  private @Nullable Queue<String> remaining;

  public ShutdownOrder(ConfigurableApplicationContext context) {
    this.context = context;
    this.beans = context.getBeanFactory();
  }

  /** This processor has to see the beans that other processors need, too. */
  @Override
  public int getOrder() {
    return LOWEST_PRECEDENCE;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    if (beans.containsBeanDefinition(beanName)) {
      created.add(beanName);
    }
    return bean;
  }

  @Override
  public boolean requiresDestruction(Object bean) {
    return bean instanceof CoordinationClient;
  }

  @Override
  public void postProcessBeforeDestruction(Object client, String beanName) {
    if (context.isClosed() && beans instanceof DefaultSingletonBeanRegistry registry) {
      if (remaining == null) {
        remaining = inOrderOfDestruction();
      }
      // A further client comes here at its place in the order, and continues with the same queue.
      // Spring skips a client that is already here, even if it depends on the next bean.
      for (String name = remaining.poll(); name != null; name = remaining.poll()) {
        registry.destroySingleton(name);
      }
    }
  }

  /** Returns the clients and the beans that they do not borrow. */
  private Queue<String> inOrderOfDestruction() {
    List<String> names = new ArrayList<>(created);
    names.removeIf(name -> !beans.containsSingleton(name));
    Collections.reverse(names);
    List<String> clients =
        names.stream().filter(name -> is(name, CoordinationClient.class)).toList();
    Set<String> borrowed = borrowedBy(clients, names);
    names.removeIf(name -> borrowed.contains(name) && !clients.contains(name));
    return new ArrayDeque<>(names);
  }

  /**
   * Returns the stores' beans, the clients' dependencies, and all that those depend on. A client's
   * own executor does not count, because its tasks may hold locks.
   */
  private Set<String> borrowedBy(List<String> clients, List<String> all) {
    List<Class<?>> storeTypes = storeTypes();
    Set<String> borrowed = new HashSet<>();
    all.stream()
        .filter(name -> storeTypes.stream().anyMatch(type -> is(name, type)))
        .forEach(name -> addWithDependencies(name, borrowed));
    for (String client : clients) {
      // The client's configuration class may own a driver, and may have been given the executor.
      List<String> owners = new ArrayList<>(List.of(client));
      Optional.ofNullable(beans.getBeanDefinition(client).getFactoryBeanName())
          .ifPresent(owners::add);
      borrowed.addAll(owners);
      owners.stream()
          .flatMap(owner -> Stream.of(beans.getDependenciesForBean(owner)))
          .filter(name -> !is(name, Executor.class))
          .forEach(name -> addWithDependencies(name, borrowed));
    }
    return borrowed;
  }

  private void addWithDependencies(String name, Set<String> found) {
    if (found.add(name)) {
      Stream.of(beans.getDependenciesForBean(name))
          .forEach(dependency -> addWithDependencies(dependency, found));
    }
  }

  private List<Class<?>> storeTypes() {
    ClassLoader loader = beans.getBeanClassLoader();
    return STORE_TYPES.stream()
        .filter(type -> ClassUtils.isPresent(type, loader))
        .<Class<?>>map(type -> ClassUtils.resolveClassName(type, loader))
        .toList();
  }

  private boolean is(String name, Class<?> type) {
    return BeanTypes.of(beans, name).filter(type::isAssignableFrom).isPresent();
  }
}

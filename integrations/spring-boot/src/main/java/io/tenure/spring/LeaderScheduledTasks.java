package io.tenure.spring;

import static java.util.Objects.requireNonNull;

import io.tenure.CoordinationClient;
import io.tenure.spi.ClientLog;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.EmbeddedValueResolverAware;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.StringValueResolver;

/**
 * Finds the methods with {@link LeaderScheduled}, runs them from when the application is ready, and
 * stops them before anything else stops. Those of a bean that is created later start with it, and
 * end before it is destroyed.
 */
final class LeaderScheduledTasks
    implements DestructionAwareBeanPostProcessor,
        EmbeddedValueResolverAware,
        ApplicationListener<ApplicationReadyEvent>,
        SmartLifecycle {
  private static final ClientLog log = ClientLog.of(LeaderScheduledTasks.class);

  /** A SpringApplication adds this bean, and says when the application is ready. */
  private static final String STARTED_BY_BOOT = "springApplicationArguments";

  private final ConfigurableApplicationContext context;
  private final Duration longestStart;
  private final Jobs jobs;
  private final CountDownLatch ready = new CountDownLatch(1);
  private final Set<String> withJobs = new ConcurrentSkipListSet<>();
  private final Set<String> present = new ConcurrentSkipListSet<>();
  private final Set<String> mistakes = new ConcurrentSkipListSet<>();
  private StringValueResolver placeholders = text -> text;
  private @Nullable Thread keeper;
  private volatile boolean running;

  /**
   * Creates it.
   *
   * @param longestStart after which the jobs start even if the application is not ready, since a
   *     runner can be its main loop, which never returns
   */
  LeaderScheduledTasks(
      ConfigurableApplicationContext context,
      ObjectProvider<CoordinationClient> client,
      Duration longestStart) {
    this.context = context;
    this.longestStart = longestStart;
    this.jobs = new Jobs(() -> theOne(client));
  }

  private static CoordinationClient theOne(ObjectProvider<CoordinationClient> client) {
    try {
      return client.getObject();
    } catch (NoUniqueBeanDefinitionException e) {
      throw new SetupException(
          "@LeaderScheduled needs one CoordinationClient, but there are "
              + e.getBeanNamesFound()
              + ": mark one of them as @Primary",
          e);
    }
  }

  @Override
  public void setEmbeddedValueResolver(StringValueResolver resolver) {
    placeholders = resolver;
  }

  static Map<Method, LeaderScheduled> methods(Class<?> type) {
    return AnnotationUtils.isCandidateClass(type, LeaderScheduled.class)
        ? MethodIntrospector.selectMethods(
            type,
            (Method method) ->
                AnnotatedElementUtils.findMergedAnnotation(method, LeaderScheduled.class))
        : Map.of();
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    // A scoped proxy stands for beans that come here too.
    if (!(bean instanceof AopInfrastructureBean)) {
      methods(AopProxyUtils.ultimateTargetClass(bean))
          .forEach((method, annotation) -> add(bean, beanName, method, annotation));
    }
    return bean;
  }

  private void add(Object bean, String beanName, Method method, LeaderScheduled annotation) {
    withJobs.add(beanName);
    present.add(beanName);
    if (!AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class).isEmpty()) {
      String mistake =
          method + " is also @Scheduled, which runs it in every replica: remove that annotation";
      mistakes.add(mistake);
      log.warn("{}", mistake);
    }
    jobs.add(
        ScheduledMethod.of(
            bean,
            beanName,
            method,
            annotation,
            placeholders,
            context.getBeanFactory(),
            requireNonNull(context.getClassLoader())));
    keepAlive();
  }

  @Override
  public boolean requiresDestruction(Object bean) {
    return jobs.anyMatch(method -> method.isOf(bean));
  }

  @Override
  public void postProcessBeforeDestruction(Object bean, String beanName) {
    present.remove(beanName);
    jobs.remove(bean);
  }

  @Override
  public void start() {
    running = true;
    if (!context.containsLocalBean(STARTED_BY_BOOT)) {
      ready.countDown();
    }
    if (ready.getCount() == 0) {
      startJobs();
    }
    keepAlive();
  }

  @Override
  public void onApplicationEvent(ApplicationReadyEvent event) {
    if (event.getApplicationContext() == context) {
      ready.countDown();
      startJobs();
    }
  }

  private void startJobs() {
    jobs.start();
    Stream.of(context.getBeanNamesForType(Object.class, true, false))
        .filter(name -> !context.getBeanFactory().containsSingleton(name) && hasJobs(name))
        .forEach(withJobs::add);
    absent().forEach(sentence -> log.warn("{}", sentence));
  }

  private boolean hasJobs(String beanName) {
    Class<?> type = context.getType(beanName, false);
    return type != null
        && !AopInfrastructureBean.class.isAssignableFrom(type)
        && !methods(type).isEmpty();
  }

  private Stream<String> absent() {
    return withJobs.stream()
        .filter(name -> !present.contains(name))
        .map(name -> "the jobs of the bean '" + name + "' do not run until something uses it");
  }

  /** What looks wrong, in sentences. */
  List<String> problems() {
    return Stream.concat(mistakes.stream(), absent()).toList();
  }

  /** The threads of the jobs are daemons, but an application may have nothing else. */
  private synchronized void keepAlive() {
    if (running && keeper == null && jobs.anyMatch(method -> !method.isOff())) {
      keeper = new Thread(this::awaitStop, "tenure-jobs");
      keeper.setDaemon(false);
      keeper.start();
    }
  }

  private void awaitStop() {
    try {
      if (!ready.await(longestStart.toMillis(), TimeUnit.MILLISECONDS)) {
        log.warn(
            "a runner has not returned for {}, so the jobs start before it does", longestStart);
        startJobs();
      }
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void stop() {
    synchronized (this) {
      running = false;
      if (keeper != null) {
        keeper.interrupt();
        keeper = null;
      }
    }
    jobs.stop();
  }

  @Override
  public boolean isRunning() {
    return running;
  }
}

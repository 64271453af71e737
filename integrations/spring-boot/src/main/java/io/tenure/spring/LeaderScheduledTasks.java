package io.tenure.spring;

import static java.util.Objects.requireNonNull;

import io.tenure.CoordinationClient;
import io.tenure.SingletonTask;
import io.tenure.spi.ClientLog;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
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
import org.springframework.core.annotation.AnnotatedElementUtils;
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
  private final JobRegistry jobs;
  private final CountDownLatch ready = new CountDownLatch(1);
  private final Set<String> withJobs = new ConcurrentSkipListSet<>();
  private final Set<String> present = new ConcurrentSkipListSet<>();
  private final Set<String> mistakes = new ConcurrentSkipListSet<>();
  private final Set<String> zoneWarnings = new ConcurrentSkipListSet<>();

  /** How many beans of type {@link SingletonTask} have not ended. */
  private final AtomicInteger tasks = new AtomicInteger();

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
    this.jobs = new JobRegistry(() -> theOne(client));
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

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    // A scoped proxy stands for beans that come here too.
    if (!(bean instanceof AopInfrastructureBean)) {
      AnnotatedMethods.of(AopProxyUtils.ultimateTargetClass(bean), LeaderScheduled.class)
          .forEach((method, annotation) -> add(bean, beanName, method, annotation));
    }
    if (bean instanceof SingletonTask task) {
      keepAliveFor(task);
    }
    return bean;
  }

  private void keepAliveFor(SingletonTask task) {
    tasks.incrementAndGet();
    keepAlive();
    task.completion()
        .whenComplete(
            (done, error) -> {
              tasks.decrementAndGet();
              keepAlive();
            });
  }

  private void add(Object bean, String beanName, Method method, LeaderScheduled annotation) {
    withJobs.add(beanName);
    present.add(beanName);
    if (!AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class).isEmpty()) {
      warn(method + " is also @Scheduled, which runs it in every replica: remove that annotation");
    }
    ScheduledMethod job =
        ScheduledMethod.of(
            bean,
            beanName,
            method,
            annotation,
            placeholders,
            context.getBeanFactory(),
            requireNonNull(context.getClassLoader()));
    job.warnings().forEach(this::warn);
    if (job.isCronInUtc()) {
      warnAboutZone(job.name(), method);
    }
    jobs.add(job);
    keepAlive();
  }

  /** Logs a mistake in the application once, and lists it in the health. */
  void warn(String mistake) {
    if (mistakes.add(mistake)) {
      log.warn("{}", mistake);
    }
  }

  /** A job that was migrated from {@code @Scheduled} used to follow the host's zone. */
  private void warnAboutZone(String job, Method method) {
    ZoneId host = ZoneId.systemDefault();
    boolean differs = !host.normalized().equals(ZoneOffset.UTC);
    if (differs && WrittenZone.isMissingOn(method) && zoneWarnings.add(job)) {
      log.warn(
          "the job '{}' has no zone, so its cron expression is in UTC and not in this host's zone"
              + " {}, as it would be with @Scheduled: set zone = \"{}\" or zone = \"UTC\"",
          job,
          host,
          host);
    }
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
    UncreatedBeans uncreated = new UncreatedBeans(context);
    withJobs.addAll(uncreated.withJobs());
    absent().forEach(sentence -> log.warn("{}", sentence));
    uncreated.hiddenClasses().ifPresent(this::warn);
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
    boolean isNeeded = running && (tasks.get() > 0 || jobs.anyMatch(method -> !method.isOff()));
    if (isNeeded && keeper == null) {
      keeper = new Thread(this::awaitStop, "tenure-jobs");
      keeper.setDaemon(false);
      keeper.start();
    } else if (!isNeeded && keeper != null) {
      keeper.interrupt();
      keeper = null;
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
    running = false;
    keepAlive();
    jobs.stop();
  }

  @Override
  public boolean isRunning() {
    return running;
  }
}

package io.tenure.internal.spring.web;

import io.tenure.internal.recipe.service.RoutedService;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/// Keeps services out of their elections while the web server does not listen. This class is
/// thread-safe.
public final class ServiceLifecycle implements SmartLifecycle {
  /// Spring Boot's class for this constant has another package in each major version.
  private static final int WEB_SERVER_PHASE = DEFAULT_PHASE - 2_048;

  private final ConfigurableApplicationContext context;
  private final Optional<String> ownUrl;
  private final List<RoutedService<?>> services = new ArrayList<>();
  private volatile boolean isRunning;

  /// Creates the bean.
  ///
  /// @param ownUrl the value of `tenure.own-url`
  public ServiceLifecycle(ConfigurableApplicationContext context, Optional<String> ownUrl) {
    this.context = context;
    this.ownUrl = ownUrl;
  }

  /// Starts a service, which gets no address and is held back unless the server listens already.
  public synchronized <T extends RoutedService<?>> T add(Function<Optional<String>, T> start) {
    T service = start.apply(isRunning ? OwnUrl.find(context, ownUrl) : Optional.empty());
    if (isRunning) {
      service.join();
    }
    services.removeIf(RoutedService::isClosed);
    services.add(service);
    return service;
  }

  @Override
  public int getPhase() {
    return WEB_SERVER_PHASE + 1;
  }

  @Override
  public synchronized void start() {
    for (RoutedService<?> service : services) {
      OwnUrl.find(context, ownUrl).ifPresent(service::listenAt);
      service.join();
    }
    isRunning = true;
  }

  /// A closing context has handed its services over already, unless they have no other replica.
  @Override
  public synchronized void stop() {
    isRunning = false;
    if (!context.isClosed()) {
      holdBack();
    }
  }

  synchronized void holdBack() {
    services.forEach(RoutedService::holdBack);
  }

  synchronized void join() {
    services.forEach(RoutedService::join);
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }
}

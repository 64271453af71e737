package io.tenure.internal.spring.lock.jpa;

import jakarta.persistence.EntityManagerFactory;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.ClearEvent;
import org.hibernate.event.spi.ClearEventListener;
import org.hibernate.event.spi.EventEngine;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PreLoadEvent;
import org.hibernate.event.spi.PreLoadEventListener;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;

/// Writes the [LoadNotes] of all sessions of a factory. It sees each row that the application
/// loads, so it does nothing for most of them. This class is thread-safe.
final class LoadListener implements PreLoadEventListener, ClearEventListener {
  /// Several application contexts can share a factory, which takes a listener only once.
  private static final Map<EventEngine, LoadListener> ADDED = new WeakHashMap<>();

  private final PartialFetches fetches;
  private volatile boolean notesStates;

  private LoadListener(PartialFetches fetches) {
    this.fetches = fetches;
  }

  /// @param notesStates whether to note the columns of read-only entities
  static synchronized void addTo(ListableBeanFactory beans, boolean notesStates) {
    Map<String, EntityManagerFactory> factories =
        BeanFactoryUtils.beansOfTypeIncludingAncestors(
            beans,
            EntityManagerFactory.class,
            /* includeNonSingletons= */ false,
            /* allowEagerInit= */ false);
    for (EntityManagerFactory bean : factories.values()) {
      if (bean instanceof SessionFactory) {
        SessionFactoryImplementor factory = bean.unwrap(SessionFactoryImplementor.class);
        LoadListener listener =
            ADDED.computeIfAbsent(factory.getEventEngine(), _ -> addTo(factory));
        if (notesStates) {
          listener.notesStates = true;
        }
      }
    }
  }

  private static LoadListener addTo(SessionFactoryImplementor factory) {
    LoadListener listener = new LoadListener(new PartialFetches(factory));
    EventListenerRegistry registry = factory.getEventEngine().getListenerRegistry();
    registry.getEventListenerGroup(EventType.PRE_LOAD).appendListener(listener);
    registry.getEventListenerGroup(EventType.CLEAR).appendListener(listener);
    return listener;
  }

  @Override
  public void onPreLoad(PreLoadEvent load) {
    PersistenceContext context = load.getSession().getPersistenceContextInternal();
    if (notesStates
        && load.getState() != null
        && (context.isDefaultReadOnly() || !load.getPersister().isMutable())) {
      Watch.of(load.getSession()).notes.noteState(load);
    }
    Set<String> cut = fetches.cutByRunningQuery(context);
    if (!cut.isEmpty()) {
      Watch.of(load.getSession()).notes.noteCuts(load, cut);
    }
  }

  @Override
  public void onClear(ClearEvent event) {
    Watch.find(event.getSession()).ifPresent(Watch::forgetEntities);
  }
}

package io.tenure.internal.spring.lock.jpa;

import io.tenure.internal.spring.KnownBeans;
import jakarta.persistence.EntityManagerFactory;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Stream;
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

  /// Leaves out the lazy factories that do not exist yet, because their databases may be down.
  static void addToCreated(ListableBeanFactory beans, boolean notesStates) {
    String[] names =
        BeanFactoryUtils.beanNamesForTypeIncludingAncestors(
            beans,
            EntityManagerFactory.class,
            /* includeNonSingletons= */ false,
            /* allowEagerInit= */ false);
    Stream.of(names)
        .filter(name -> KnownBeans.isCreated(beans, name))
        .forEach(name -> addIfFactory(beans.getBean(name), notesStates));
  }

  /// @param notesStates whether to note the columns of read-only entities
  static void addIfFactory(Object bean, boolean notesStates) {
    if (bean instanceof SessionFactory factory) {
      addOnce(factory.unwrap(SessionFactoryImplementor.class), notesStates);
    }
  }

  private static synchronized void addOnce(SessionFactoryImplementor factory, boolean notesStates) {
    LoadListener listener = ADDED.computeIfAbsent(factory.getEventEngine(), _ -> addTo(factory));
    if (notesStates) {
      listener.notesStates = true;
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

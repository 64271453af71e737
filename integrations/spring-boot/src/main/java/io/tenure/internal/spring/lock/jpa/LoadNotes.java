package io.tenure.internal.spring.lock.jpa;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import org.hibernate.engine.spi.EntityHolder;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.event.spi.PreLoadEvent;
import org.hibernate.type.Type;

/// What Hibernate does not remember about how a session has loaded its entities. The keys are
/// Hibernate's holders of the entities, so that a note does not keep a detached entity alive.
final class LoadNotes {
  /// The application reads in read-only mode to save memory, so only so many states are kept.
  private static final int MAX_STATES = 200;

  private final PersistenceContext context;
  private Map<EntityHolder, Set<String>> cutAttributes = new WeakHashMap<>();
  private Map<EntityHolder, Object[]> states = new WeakHashMap<>();
  private int maxStates = MAX_STATES;

  LoadNotes(PersistenceContext context) {
    this.context = context;
  }

  void removeLimit() {
    maxStates = Integer.MAX_VALUE;
  }

  /// Notes the names of the collections that the query of an entity has cut.
  void noteCuts(PreLoadEvent load, Set<String> attributes) {
    holderOf(load).ifPresent(holder -> cutAttributes.put(holder, attributes));
  }

  boolean hasCuts() {
    return !cutAttributes.isEmpty();
  }

  boolean hasQueryCut(Object entity, String attribute) {
    return holderOf(entity)
        .filter(holder -> cutAttributes.getOrDefault(holder, Set.of()).contains(attribute))
        .isPresent();
  }

  /// Notes the columns of a read-only entity. One that is read again replaces its note.
  void noteState(PreLoadEvent load) {
    holderOf(load)
        .filter(holder -> states.size() < maxStates || states.containsKey(holder))
        .ifPresent(holder -> states.put(holder, copyOfState(load)));
  }

  /// Copies mutable values too, because the caller may change them in place.
  private static Object[] copyOfState(PreLoadEvent load) {
    Values values = Values.exact(load.getPersister().getFactory());
    Type[] types = load.getPersister().getPropertyTypes();
    Object[] state = load.getState().clone();
    Arrays.setAll(state, i -> values.copy(types[i], state[i]));
    return state;
  }

  Optional<Object[]> stateOf(Object entity) {
    return holderOf(entity).flatMap(holder -> Optional.ofNullable(states.get(holder)));
  }

  private Optional<EntityHolder> holderOf(PreLoadEvent load) {
    EntityKey key = load.getSession().generateEntityKey(load.getId(), load.getPersister());
    return Optional.ofNullable(context.getEntityHolder(key));
  }

  private Optional<EntityHolder> holderOf(Object entity) {
    return Optional.ofNullable(context.getEntry(entity))
        .map(entry -> context.getEntityHolder(entry.getEntityKey()));
  }

  void clear() {
    cutAttributes = new WeakHashMap<>();
    states = new WeakHashMap<>();
  }
}

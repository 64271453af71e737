package io.tenure.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.CoordinationEvent;
import io.tenure.Subscription;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class EventsTest {
  private final Queue<Runnable> executor = new ArrayDeque<>();
  private final Dispatcher dispatcher =
      new Dispatcher("test", Optional.of(executor::add), new ManualTime(), () -> 0);

  private static CoordinationEvent event(int number) {
    return new CoordinationEvent.SessionOpened("session " + number, Duration.ofSeconds(1));
  }

  private void callUsers() {
    for (Runnable call = executor.poll(); call != null; call = executor.poll()) {
      call.run();
    }
  }

  @Test
  void withoutAListenerNothingIsDispatched() {
    new Events(dispatcher, List.of(), () -> false).emit(event(1));

    assertThat(executor).isEmpty();
  }

  @Test
  void everyListenerReceivesEveryEvent() {
    List<CoordinationEvent> first = new ArrayList<>();
    List<CoordinationEvent> second = new ArrayList<>();

    new Events(dispatcher, List.of(first::add, second::add), () -> false).emit(event(1));
    callUsers();

    assertThat(first).containsExactly(event(1));
    assertThat(second).containsExactly(event(1));
  }

  @Test
  void aRemovedListenerIsNotCalledForEventsThatWaited() {
    List<CoordinationEvent> heard = new ArrayList<>();
    Events events = new Events(dispatcher, List.of(), () -> false);
    events.emit(event(1));
    Subscription listener = events.add(heard::add);
    events.emit(event(2));
    callUsers();
    events.emit(event(3));

    listener.close();
    events.emit(event(4));
    callUsers();

    assertThat(heard).containsExactly(event(2));
  }

  @Test
  void aListenerMissesNothingWhenTenThousandKeysCauseFiveEventsEach() {
    List<CoordinationEvent> received = new ArrayList<>();
    Events events = new Events(dispatcher, List.of(received::add), () -> false);
    for (int i = 0; i < 50_000; i++) {
      events.emitUnlogged(event(i));
    }

    callUsers();

    assertThat(received.size()).isEqualTo(50_000);
  }

  @Test
  void aSlowListenerReceivesTheNumberOfMissedEvents() {
    List<CoordinationEvent> received = new ArrayList<>();
    Events events = new Events(dispatcher, List.of(received::add), () -> false);
    for (int i = 0; i < Events.CAPACITY + 5; i++) {
      events.emitUnlogged(event(i));
    }

    callUsers();
    events.emit(event(-1));
    callUsers();

    assertThat(received)
        .hasSize(Events.CAPACITY + 2)
        .endsWith(event(Events.CAPACITY - 1), new CoordinationEvent.EventsDropped(5), event(-1));
  }
}

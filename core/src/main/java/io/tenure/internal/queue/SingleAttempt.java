package io.tenure.internal.queue;

import io.tenure.internal.session.LiveSession;
import io.tenure.internal.session.RetryGate;
import io.tenure.spi.Enqueued;
import io.tenure.spi.Entry;
import io.tenure.spi.EntrySpec;
import io.tenure.spi.QueueName;
import io.tenure.spi.StoreException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Creates the entries of a contender that will not wait, unless the store finds the lock taken. */
final class SingleAttempt {
  /**
   * Ends the entries as any refusal does, which withdraws them if an earlier request is in doubt.
   */
  static final class Taken extends StoreException {
    private static final long serialVersionUID = 1L;

    Taken() {
      super(Outcome.REFUSED, "the lock is taken");
    }
  }

  private SingleAttempt() {}

  static void enqueue(
      QueueContext context, LiveSession session, Contender contender, List<QueueEntry> entries) {
    RetryGate.Request<?> request =
        context.gate.send(
            () -> contender.terms.what() + ": enqueue",
            () -> send(session, contender.kind(), entries),
            answers -> answered(entries, answers),
            e -> entries.forEach(entry -> entry.notEnqueued(e)));
    entries.forEach(entry -> entry.enqueuing(request));
  }

  private static CompletionStage<List<Enqueued>> send(
      LiveSession session, String kind, List<QueueEntry> entries) {
    Map<QueueName, EntrySpec> specs = new LinkedHashMap<>();
    entries.forEach(entry -> specs.put(entry.queue(), entry.spec()));
    return session.store.tryEnqueue(specs, ahead -> GrantRule.grants(kind, ahead, Entry::kind));
  }

  private static void answered(List<QueueEntry> entries, List<Enqueued> answers) {
    for (int i = 0; i < entries.size(); i++) {
      if (answers.isEmpty()) {
        entries.get(i).notEnqueued(new Taken());
      } else {
        entries.get(i).enqueued(answers.get(i));
      }
    }
  }
}

package io.tenure.internal.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenure.Expected;
import io.tenure.Versioned;
import io.tenure.internal.support.Causes;
import io.tenure.spi.ClientLog;
import io.tenure.spi.Mutation;
import io.tenure.spi.StoreException;
import io.tenure.spi.StoreException.Outcome;
import io.tenure.spi.WriteOutcome;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * Remembers the highest generation that this client has read. The generation forms the high bits of
 * each fencing token. A store that loses its data also loses the generation, and tokens would then
 * go backwards. The client therefore writes its generation back, and never uses a lower generation.
 * Only the lane may use this class.
 */
final class KnownGeneration {
  private static final ClientLog log = ClientLog.of("io.tenure.SessionKeeper");

  private final SessionContext context;
  private int highest;

  KnownGeneration(SessionContext context) {
    this.context = context;
  }

  /** Provides the generation for a new session, after restoring it in the store if necessary. */
  void read(IntConsumer then, Consumer<StoreException> failed) {
    GenerationCell.readCell(
        context,
        (cell, stored) -> {
          if (stored < highest) {
            writeBack(cell, then, failed);
          } else {
            highest = stored;
            then.accept(stored);
          }
        },
        failed);
  }

  /**
   * Writes the highest known generation back if the store has lost it. This happens right away,
   * without waiting until this client opens another session, because other clients need the
   * generation for their tokens too.
   */
  void restoreIfLost() {
    if (highest > 0) {
      read(generation -> {}, e -> log.debug("the generation cannot be checked", e));
    }
  }

  private void writeBack(
      Optional<Versioned> cell, IntConsumer then, Consumer<StoreException> failed) {
    Mutation write =
        new Mutation(
            context.names.generation(),
            cell.map(lower -> Expected.version(lower.version())).orElse(Expected.absent()),
            Optional.of(Integer.toString(highest).getBytes(UTF_8)),
            false);
    context.calls.call(
        () -> context.store.write(List.of(write)),
        outcome -> {
          if (outcome instanceof WriteOutcome.Applied) {
            log.warn("the store had lost the generation {}, which is now restored", highest);
            then.accept(highest);
          } else {
            read(then, failed);
          }
        },
        e -> {
          if (e.outcome() != Outcome.REFUSED) {
            failed.accept(e);
            return;
          }
          log.warn(
              "the store has lost the generation {}, and this client may not restore it; run"
                  + " 'tenure generation raise --to {}': {}",
              highest,
              highest,
              Causes.message(e));
          then.accept(highest);
        });
  }
}

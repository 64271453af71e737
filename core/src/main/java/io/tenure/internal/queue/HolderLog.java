package io.tenure.internal.queue;

import io.tenure.Candidate;
import io.tenure.CoordinationEvent;
import io.tenure.internal.execution.Stages;
import io.tenure.internal.queue.QueueObserver.QueueReader;
import io.tenure.spi.ClientLog;
import io.tenure.spi.Detail;
import io.tenure.spi.Entry;
import org.jspecify.annotations.Nullable;

/**
 * Says in one line for which holder an entry waits, so that a healthy standby does not look like
 * one that has never connected. Belongs to the lane.
 *
 * <p>There is a line for each holder, not for each attempt. A candidate has it at once, for one
 * read of the queue, since it may wait for months. Most callers of a lock wait for a moment, and
 * would fill the log: they have it after more than a TTL, when they read the queue anyway.
 */
final class HolderLog {
  private static final ClientLog log = ClientLog.of("io.tenure.HolderLog");

  private final QueueContext context;
  private final QueueEntry entry;
  private @Nullable Entry holder;
  private boolean named;

  HolderLog(QueueContext context, QueueEntry entry) {
    this.context = context;
    this.entry = entry;
  }

  /** What the next read of the queue has to include. */
  Detail detail() {
    boolean isLong = entry.contender.waitedNanos() > context.config.ttlNanos();
    return !named && isLong ? Detail.PAYLOADS : Detail.NAMES;
  }

  /** The store shows who is first in the queue. */
  void waitsFor(Entry first) {
    if (holder == null || !holder.id().equals(first.id()) || holder.order() != first.order()) {
      holder = first;
      named = false;
    }
    if (named) {
      return;
    }
    if (first.payload().isPresent() && first.revision() != 0) {
      name(QueueReader.candidate(first, entry.session.generation));
    } else if (entry.contender.terms.recipe() == CoordinationEvent.Kind.ELECTION) {
      named = true;
      Stages.whenOver(
          context.queueReader.first(entry.queue()),
          (candidate, error) -> {
            named = false;
            // Otherwise the next view has it.
            if (error == null && holder == first) {
              candidate.filter(this::isOther).ifPresent(this::name);
            }
          });
    }
  }

  /** Not this entry, whose grant may be under way. */
  private boolean isOther(Candidate first) {
    return first.token().revision() != entry.revision().orElse(0);
  }

  private void name(Candidate first) {
    named = true;
    log.info(
        "{}: waiting for {} on {} (token {})",
        entry.what(),
        first.id(),
        first.host(),
        first.token());
  }
}

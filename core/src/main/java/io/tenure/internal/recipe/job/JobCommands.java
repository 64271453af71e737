package io.tenure.internal.recipe.job;

import io.tenure.JobRun;
import io.tenure.Versioned;
import java.time.Instant;
import java.util.Optional;

/**
 * The commands that operators have given to a job. Both operators and the leader change them by
 * compare-and-swap.
 *
 * @param paused when the job was paused, if it is paused
 * @param resumed when a pause ended. A leader clears this time once it has dropped the runs that
 *     were due during the pause
 * @param requested the due time of a manual run that has not finished
 * @param starts how often the requested run was started
 * @param finished the latest manual run that has finished
 */
record JobCommands(
    Optional<Instant> paused,
    Optional<Instant> resumed,
    Optional<Instant> requested,
    int starts,
    Optional<Finished> finished)
    implements ScheduleCell.Content {
  static final JobCommands NONE =
      new JobCommands(Optional.empty(), Optional.empty(), Optional.empty(), 0, Optional.empty());

  private static final String FORMAT = "tenure-commands/1";

  record Finished(Instant due, JobRun.Outcome outcome) {}

  JobCommands pause(Instant now) {
    return new JobCommands(
        paused.or(() -> Optional.of(now)), Optional.empty(), requested, starts, finished);
  }

  JobCommands resume(Instant now) {
    return paused.isEmpty()
        ? this
        : new JobCommands(Optional.empty(), Optional.of(now), requested, starts, finished);
  }

  JobCommands withoutResumption() {
    return new JobCommands(paused, Optional.empty(), requested, starts, finished);
  }

  /**
   * Requests a manual run unless one is pending. The run's due time is {@code now}, and identifies
   * the request. If the previous manual run had the same due time, one millisecond is added to tell
   * the two apart.
   */
  JobCommands request(Instant now) {
    Instant due =
        finished.map(Finished::due).filter(now::equals).isPresent() ? now.plusMillis(1) : now;
    return requested.isPresent()
        ? this
        : new JobCommands(paused, resumed, Optional.of(due), 0, finished);
  }

  JobCommands withStarts(int count) {
    return new JobCommands(paused, resumed, requested, count, finished);
  }

  JobCommands finish(Instant due, JobRun.Outcome outcome) {
    return requested.equals(Optional.of(due))
        ? new JobCommands(
            paused, resumed, Optional.empty(), 0, Optional.of(new Finished(due, outcome)))
        : this;
  }

  @Override
  public byte[] encode() {
    return new Fields(FORMAT)
        .putIfPresent("paused", paused)
        .putIfPresent("resumed", resumed)
        .putIfPresent("requested", requested)
        .putIfPresent("starts", requested.map(any -> starts))
        .putIfPresent("finished", finished.map(Finished::due))
        .putIfPresent("outcome", finished.map(Finished::outcome))
        .encode();
  }

  static Optional<JobCommands> decode(Versioned stored) {
    return Fields.decode(
        stored,
        FORMAT,
        fields ->
            new JobCommands(
                fields.time("paused"),
                fields.time("resumed"),
                fields.time("requested"),
                Integer.parseInt(fields.text("starts").orElse("0")),
                fields
                    .time("finished")
                    .map(
                        due ->
                            new Finished(
                                due, JobRun.Outcome.valueOf(fields.required("outcome"))))));
  }
}

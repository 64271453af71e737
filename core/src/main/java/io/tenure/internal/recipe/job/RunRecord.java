package io.tenure.internal.recipe.job;

import io.tenure.JobRun;
import io.tenure.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The summary of a job's runs that operators see. No scheduling decision depends on this record.
 */
record RunRecord(
    Optional<JobRun> lastRun, Optional<Instant> lastSuccess, Optional<Instant> nextDue) {
  static final RunRecord NONE = new RunRecord(Optional.empty(), Optional.empty(), Optional.empty());

  private static final String FORMAT = "tenure-runs/1";

  RunRecord after(JobRun run) {
    boolean succeeded = run.outcome() == JobRun.Outcome.SUCCEEDED;
    return new RunRecord(
        Optional.of(run),
        succeeded ? Optional.of(run.started().plus(run.duration())) : lastSuccess,
        nextDue);
  }

  RunRecord dueAt(Instant next) {
    return new RunRecord(lastRun, lastSuccess, Optional.of(next).filter(Instant.MAX::isAfter));
  }

  byte[] encode() {
    Fields fields = new Fields(FORMAT);
    lastRun.ifPresent(
        run ->
            fields
                .put("due", run.due())
                .put("started", run.started())
                .put("duration", run.duration())
                .put("replica", run.replica())
                .put("attempt", run.attempt())
                .put("manual", run.manual())
                .put("outcome", run.outcome())
                .putIfPresent("error", run.error()));
    return fields.putIfPresent("success", lastSuccess).putIfPresent("next", nextDue).encode();
  }

  static Optional<RunRecord> decode(Versioned stored) {
    return Fields.decode(
        stored,
        FORMAT,
        fields ->
            new RunRecord(
                fields.time("due").map(due -> run(due, fields)),
                fields.time("success"),
                fields.time("next")));
  }

  private static JobRun run(Instant due, Fields fields) {
    return new JobRun(
        due,
        Instant.parse(fields.required("started")),
        Duration.parse(fields.required("duration")),
        fields.required("replica"),
        Integer.parseInt(fields.required("attempt")),
        Boolean.parseBoolean(fields.required("manual")),
        JobRun.Outcome.valueOf(fields.required("outcome")),
        fields.text("error"));
  }
}

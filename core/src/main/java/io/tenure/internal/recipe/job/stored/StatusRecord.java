package io.tenure.internal.recipe.job.stored;

import io.tenure.FencingToken;
import io.tenure.JobRun;
import io.tenure.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;

/// The summary of a job's runs that operators see. No decision depends on this record, except that
/// a new leader keeps the pause before a key's retry, and that a retry's default time limit follows
/// the last failure.
///
/// @param phase the phase of the open run, if the other cells do not show it
/// @param keys the summary of the keys, if this record describes all keys of a job
/// @param standstill why the leader runs nothing
public record StatusRecord(
    Optional<JobRun> lastRun,
    Optional<Success> success,
    Optional<JobRun> lastFailure,
    Optional<Instant> nextDue,
    Optional<Phase> phase,
    Optional<KeyCensus> keys,
    Optional<Standstill> standstill) {
  public static final StatusRecord NONE =
      new StatusRecord(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  /// The error of a run that an operator has cancelled.
  public static final String CANCELLED = CancellationException.class.getName();

  private static final String FORMAT = "tenure-runs/1";
  private static final String FAILURE = "failure.";

  /// The last success. Its duration is zero if the record lacks one.
  public record Success(Instant ended, Duration duration) {}

  /// Says whether the latest attempt of an open run is in progress.
  ///
  /// @param began when that attempt began, or empty if it is over
  /// @param retry when the next attempt is due, if the run waits for it
  public record Phase(OpenRun run, Optional<Instant> began, Optional<Instant> retry) {}

  /// Says why the leader with this token runs nothing. It says nothing about a later leader.
  public record Standstill(FencingToken token, String reason) {}

  public Optional<Instant> lastSuccess() {
    return success.map(Success::ended);
  }

  public StatusRecord after(JobRun run) {
    boolean succeeded = run.outcome() == JobRun.Outcome.SUCCEEDED;
    return new StatusRecord(
        Optional.of(run),
        succeeded
            ? Optional.of(new Success(run.started().plus(run.duration()), run.duration()))
            : success,
        isFailure(run) ? Optional.of(run) : lastFailure,
        nextDue,
        Optional.empty(),
        keys,
        standstill);
  }

  static boolean isFailure(JobRun run) {
    return run.outcome() == JobRun.Outcome.FAILED || run.outcome() == JobRun.Outcome.GIVEN_UP;
  }

  /// Returns the last attempt if it has failed. A cancelled attempt does not count as failed.
  public Optional<JobRun> failedLastRun() {
    return lastRun
        .filter(StatusRecord::isFailure)
        .filter(run -> !run.error().equals(Optional.of(CANCELLED)));
  }

  /// Returns how long the latest failed attempt of a run took, or zero if this record lacks it.
  ///
  /// @param run the run, whose starts include the attempt that begins. A first attempt follows no
  ///   failure, even if an earlier manual run had the same due time
  public Duration failedAfter(OpenRun run) {
    return lastFailure
        .filter(failure -> run.starts() > 1 && run.is(failure))
        .map(JobRun::duration)
        .orElse(Duration.ZERO);
  }

  public StatusRecord dueAt(Instant next) {
    Optional<Instant> due = Optional.of(next).filter(Instant.MAX::isAfter);
    return new StatusRecord(lastRun, success, lastFailure, due, phase, keys, standstill);
  }

  public StatusRecord in(Optional<Phase> next) {
    return new StatusRecord(lastRun, success, lastFailure, nextDue, next, keys, standstill);
  }

  public StatusRecord with(KeyCensus summary) {
    return new StatusRecord(
        lastRun, success, lastFailure, nextDue, phase, Optional.of(summary), standstill);
  }

  public StatusRecord heldUpBy(Optional<Standstill> next) {
    return new StatusRecord(lastRun, success, lastFailure, nextDue, phase, keys, next);
  }

  /// Takes over the runs from a key's record that are later than those in this summary.
  public StatusRecord including(StatusRecord key) {
    Comparator<JobRun> byEnd = Comparator.comparing(run -> run.started().plus(run.duration()));
    return new StatusRecord(
        latest(key.lastRun, lastRun, byEnd),
        latest(key.success, success, Comparator.comparing(Success::ended)),
        latest(key.lastFailure, lastFailure, byEnd),
        nextDue,
        phase,
        keys,
        standstill);
  }

  private static <T> Optional<T> latest(Optional<T> one, Optional<T> other, Comparator<T> order) {
    return Stream.concat(one.stream(), other.stream()).max(order);
  }

  /// Fills the gaps in this record with the runs that earlier leaders have recorded.
  public StatusRecord following(StatusRecord earlier) {
    return new StatusRecord(
        lastRun.or(earlier::lastRun),
        success.or(earlier::success),
        lastFailure.or(earlier::lastFailure),
        nextDue,
        phase,
        keys,
        standstill);
  }

  /// Returns when the latest attempt of an open run began, or empty if no attempt is in progress.
  /// No phase is stored for a first attempt that begins on time.
  public Optional<Instant> runningSince(OpenRun run) {
    if (phase.isPresent() && phase.get().run().equals(run)) {
      return phase.get().began();
    }
    boolean hasFailed =
        lastRun
            .filter(it -> run.is(it) && it.attempt() == run.starts() && isFailure(it))
            .isPresent();
    return hasFailed ? Optional.empty() : Optional.of(run.due());
  }

  public Optional<Instant> nextAttempt(OpenRun run) {
    return phase.filter(it -> it.run().equals(run)).flatMap(Phase::retry);
  }

  public byte[] encode() {
    Fields fields = new Fields(FORMAT);
    lastRun.ifPresent(run -> put(fields, "", run));
    fields
        .putIfPresent("success", lastSuccess())
        .putIfPresent("success.duration", success.map(Success::duration))
        .putIfPresent("next", nextDue);
    lastFailure.ifPresent(run -> put(fields, FAILURE, run));
    phase.ifPresent(it ->
        fields
            .put("open.due", it.run().due())
            .put("open.starts", it.run().starts())
            .put("open.manual", it.run().manual())
            .putIfPresent("open.began", it.began())
            .putIfPresent("open.retry", it.retry()));
    keys.ifPresent(it -> it.putInto(fields));
    standstill.ifPresent(
        it -> fields.put("standstill", it.reason()).put("standstill.token", it.token()));
    return fields.encode();
  }

  private static void put(Fields fields, String prefix, JobRun run) {
    fields
        .put(prefix + "due", run.due())
        .put(prefix + "started", run.started())
        .put(prefix + "duration", run.duration())
        .put(prefix + "replica", run.replica())
        .put(prefix + "attempt", run.attempt())
        .put(prefix + "manual", run.manual())
        .put(prefix + "outcome", run.outcome())
        .putIfPresent(prefix + "error", run.error());
  }

  /// Returns the record in a cell, or empty if the cell is foreign.
  public static Optional<StatusRecord> of(Optional<Versioned> cell) {
    return cell.isEmpty() ? Optional.of(NONE) : decode(cell.get());
  }

  static Optional<StatusRecord> decode(Versioned stored) {
    return Fields.decode(
        stored,
        FORMAT,
        fields ->
            new StatusRecord(
                run(fields, ""),
                fields.time("success").map(ended -> decodeSuccess(ended, fields)),
                // Records of early builds have a failure only as the last run.
                run(fields, FAILURE).or(() -> run(fields, "").filter(StatusRecord::isFailure)),
                fields.time("next"),
                fields.time("open.due").map(due -> decodePhase(due, fields)),
                KeyCensus.decode(fields),
                fields.text("standstill").map(reason -> decodeStandstill(reason, fields))));
  }

  private static Standstill decodeStandstill(String reason, Fields fields) {
    return new Standstill(
        FencingToken.of(Long.parseLong(fields.required("standstill.token"))), reason);
  }

  private static Success decodeSuccess(Instant ended, Fields fields) {
    return new Success(
        ended, fields.text("success.duration").map(Duration::parse).orElse(Duration.ZERO));
  }

  private static Phase decodePhase(Instant due, Fields fields) {
    OpenRun run =
        new OpenRun(
            due,
            Integer.parseInt(fields.required("open.starts")),
            Boolean.parseBoolean(fields.required("open.manual")));
    return new Phase(run, fields.time("open.began"), fields.time("open.retry"));
  }

  private static Optional<JobRun> run(Fields fields, String prefix) {
    return fields
        .time(prefix + "due")
        .map(due ->
            new JobRun(
                due,
                Instant.parse(fields.required(prefix + "started")),
                Duration.parse(fields.required(prefix + "duration")),
                fields.required(prefix + "replica"),
                Integer.parseInt(fields.required(prefix + "attempt")),
                Boolean.parseBoolean(fields.required(prefix + "manual")),
                JobRun.Outcome.valueOf(fields.required(prefix + "outcome")),
                fields.text(prefix + "error")));
  }
}

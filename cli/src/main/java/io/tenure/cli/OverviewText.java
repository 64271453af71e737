package io.tenure.cli;

import io.tenure.Candidate;
import io.tenure.JobDetails;
import io.tenure.JobRun;
import io.tenure.JobStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;

/** Formats an overview as human-readable tables, with times in the time zone of {@code now}. */
record OverviewText(ZonedDateTime now, Terminal terminal) {
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm", Locale.ROOT);
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.ofPattern("uuuu-MM-dd", Locale.ROOT);

  List<String> lines(Overview overview) {
    Table jobs = new Table("JOB", "LEADER", "LAST RUN", "NEXT RUN");
    overview
        .jobs()
        .forEach(
            job ->
                jobs.add(
                    needsAttention(job),
                    job.status().name(),
                    job.status().leader().map(Candidate::id).orElse("none"),
                    job.status().lastRun().map(this::lastRun).orElse("-"),
                    nextRun(job)));
    Table elections = new Table("ELECTION", "LEADER", "TOKEN", "STANDBYS");
    overview.elections().forEach(election -> add(elections, election));
    Table locks = new Table("LOCK", "HOLDER", "TOKEN", "WAITING");
    overview.locks().forEach(lock -> add(locks, lock));

    List<String> lines = new ArrayList<>();
    for (List<String> block :
        List.of(
            jobs.lines(terminal),
            earlierFailures(overview),
            warnings(overview),
            elections.lines(terminal),
            locks.lines(terminal))) {
      if (!block.isEmpty() && !lines.isEmpty()) {
        lines.add("");
      }
      lines.addAll(block);
    }
    return lines.isEmpty() ? List.of("There are no jobs, elections or locks.") : lines;
  }

  private static void add(Table table, Overview.Queue queue) {
    Candidate first = queue.holders().get(0);
    int others = queue.holders().size() - 1;
    table.add(
        false,
        queue.name(),
        first.id() + (others == 0 ? "" : " +" + others),
        first.token().toString(),
        Integer.toString(queue.waiting()));
  }

  private static boolean needsAttention(JobDetails job) {
    return job.state() != JobDetails.State.DISABLED
        && (job.state() == JobDetails.State.NO_LEADER
            || job.status()
                .lastRun()
                .filter(run -> run.outcome() != JobRun.Outcome.SUCCEEDED)
                .isPresent());
  }

  /** Lists the failures of the last week that a later run has pushed out of the table. */
  private List<String> earlierFailures(Overview overview) {
    Instant weekAgo = now.minusWeeks(1).toInstant();
    return overview.jobs().stream()
        .filter(job -> !job.lastFailure().equals(job.status().lastRun()))
        .flatMap(
            job ->
                job.lastFailure().stream()
                    .filter(run -> run.started().isAfter(weekAgo))
                    .map(
                        run ->
                            "%s: last failure %s, %s"
                                .formatted(job.status().name(), when(run.started()), lastRun(run))))
        .map(line -> Table.fit(line, Table.WIDTH))
        .toList();
  }

  private List<String> warnings(Overview overview) {
    return overview.jobs().stream()
        .map(JobDetails::status)
        .filter(job -> job.pausedSince().isPresent() && !job.outdatedReplicas().isEmpty())
        .flatMap(
            job ->
                Stream.of(
                    job.name() + " is paused, but these replicas are too old to obey:",
                    "  " + String.join(", ", job.outdatedReplicas())))
        .map(line -> terminal.red(Table.fit(line, Table.WIDTH)))
        .toList();
  }

  private String lastRun(JobRun run) {
    String error = run.error().map(name -> ": " + name.replaceFirst(".*[.$]", "")).orElse("");
    return switch (run.outcome()) {
      case SUCCEEDED -> when(run.started()) + ", succeeded in " + span(run.duration());
      case INTERRUPTED -> when(run.started()) + ", interrupted";
      case FAILED -> "failed in attempt " + run.attempt() + error;
      case GIVEN_UP -> givenUp(run, error);
    };
  }

  private static String givenUp(JobRun run, String error) {
    if (run.error().equals(Optional.of(CancellationException.class.getName()))) {
      return "cancelled";
    }
    return (run.attempt() > 1 ? "failed " + run.attempt() + " times" : "given up") + error;
  }

  private String nextRun(JobDetails details) {
    JobStatus job = details.status();
    String pause = job.pausedSince().isPresent() ? ", paused" : "";
    return switch (details.state()) {
      case RUNNING -> "running " + since(details.runningSince().orElseThrow()) + pause;
      case RETRYING -> "retrying" + pause;
      case DISABLED -> "disabled" + pause;
      case IDLE, PAUSED, NO_LEADER ->
          job.requested()
              .map(any -> "requested" + pause)
              .or(() -> job.pausedSince().map(any -> "paused"))
              .or(() -> job.nextDue().map(this::until))
              .orElse("-");
    };
  }

  /** The leader's clock may be ahead of this machine's. */
  private String since(Instant start) {
    return span(start.isAfter(now.toInstant()) ? Duration.ZERO : Duration.between(start, now));
  }

  private String until(Instant due) {
    Duration left = Duration.between(now.toInstant(), due);
    return left.isNegative() ? span(left.negated()) + " late" : "in " + span(left);
  }

  private String when(Instant instant) {
    ZonedDateTime time = instant.atZone(now.getZone());
    return time.toLocalDate().equals(now.toLocalDate())
        ? TIME.format(time) + " today"
        : DATE.format(time);
  }

  /** Formats a duration with at most its two largest units, such as "3h 20m". */
  private static String span(Duration span) {
    if (span.toDays() > 0) {
      return span.toDays() + "d " + span.toHoursPart() + "h";
    }
    if (span.toHours() > 0) {
      return span.toHours() + "h " + span.toMinutesPart() + "m";
    }
    if (span.toMinutes() > 0) {
      return span.toMinutes() + "m " + span.toSecondsPart() + "s";
    }
    return span.toSeconds() > 0 ? span.toSeconds() + "s" : span.toMillis() + "ms";
  }
}

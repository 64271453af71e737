package io.tenure.cli;

import io.tenure.Candidate;
import io.tenure.JobRun;
import io.tenure.JobStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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
                    job.name(),
                    job.leader().map(Candidate::id).orElse("none"),
                    job.lastRun().map(this::lastRun).orElse("-"),
                    nextRun(job)));
    Table elections = new Table("ELECTION", "LEADER", "TOKEN", "STANDBYS");
    overview.elections().forEach(election -> add(elections, election));
    Table locks = new Table("LOCK", "HOLDER", "TOKEN", "WAITING");
    overview.locks().forEach(lock -> add(locks, lock));

    List<String> lines = new ArrayList<>();
    for (List<String> block :
        List.of(
            jobs.lines(terminal),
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

  private static boolean needsAttention(JobStatus job) {
    return job.leader().isEmpty()
        || job.lastRun().filter(run -> run.outcome() != JobRun.Outcome.SUCCEEDED).isPresent();
  }

  private List<String> warnings(Overview overview) {
    return overview.jobs().stream()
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
      case GIVEN_UP -> "failed " + run.attempt() + " times" + error;
    };
  }

  private String nextRun(JobStatus job) {
    if (job.pausedSince().isPresent() && job.requested().isEmpty()) {
      return "paused";
    }
    if (job.running().isPresent()) {
      boolean hasFailed =
          job.lastRun().filter(run -> run.due().equals(job.running().get())).isPresent();
      return hasFailed ? "retrying" : "running";
    }
    return job.requested()
        .map(any -> "requested")
        .or(() -> job.nextDue().map(this::until))
        .orElse("-");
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

package io.tenure.cli;

import io.tenure.JobDetails;
import io.tenure.Operator;
import io.tenure.Operator.Contender;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The commands that show jobs. */
record JobViews(Operator operator, Arguments arguments) {
  Answer list() throws InterruptedException {
    List<JobDetails> jobs = operator.jobs().details();
    List<String> names = jobs.stream().map(JobViews::name).toList();
    Answer answer =
        arguments.namesOnly()
            ? new Answer(names, names)
            : Answer.ofTable(
                OverviewText.current().jobs(jobs), jobs.stream().map(OverviewJson::job).toList());
    return jobs.isEmpty() ? answer.foundNothing("no jobs", arguments.store()) : answer;
  }

  Answer show() throws InterruptedException {
    Optional<JobDetails> found = operator.jobs().details(arguments.name());
    JobDetails job = found.isPresent() ? found.get() : findInList();
    List<Contender> replicas = operator.queue("election/" + arguments.name());
    Map<String, Object> json = OverviewJson.job(job);
    json.put("replicas", replicas.stream().map(Operations::json).toList());
    return new Answer(new JobText(OverviewText.current()).lines(job, replicas), json);
  }

  /** The list also has the jobs of which only the name is left. */
  private JobDetails findInList() throws InterruptedException {
    String wanted = arguments.name();
    List<JobDetails> all = operator.jobs().details();
    return all.stream()
        .filter(job -> name(job).equals(wanted))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "there is no job '%s' in %s%s"
                        .formatted(
                            wanted,
                            arguments.store().place(),
                            Suggestions.closest(wanted, all.stream().map(JobViews::name))
                                .map(Suggestions::question)
                                .orElse(""))));
  }

  private static String name(JobDetails job) {
    return job.status().name();
  }
}

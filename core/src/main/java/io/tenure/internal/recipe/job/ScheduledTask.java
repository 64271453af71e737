package io.tenure.internal.recipe.job;

import io.tenure.JobStatus;
import io.tenure.Jobs;
import io.tenure.SingletonTask;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The handle of a scheduled job, which adds the job's status to its task. */
record ScheduledTask(SingletonTask task, Jobs jobs, String name) implements SingletonTask {
  @Override
  public Optional<JobStatus> jobStatus() throws InterruptedException {
    return jobs.status(name);
  }

  @Override
  public CompletionStage<Void> completion() {
    return task.completion();
  }

  @Override
  public boolean awaitCompletion(Duration timeout) throws InterruptedException {
    return task.awaitCompletion(timeout);
  }

  @Override
  public void close() {
    task.close();
  }
}

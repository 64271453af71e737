package io.tenure.internal.recipe.job.leader;

import io.tenure.internal.queue.QueueContext;
import io.tenure.internal.recipe.job.rules.RunPolicy;

/** The parts of a job in one replica that outlive its terms, and that both kinds of leader use. */
public record LocalJob(
    QueueContext context, RunPolicy policy, MixedKindsCheck kinds, FunctionWatch function) {}

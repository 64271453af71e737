package io.tenure;

import io.tenure.internal.recipe.LatchTask;
import io.tenure.internal.recipe.ScheduledWork;
import io.tenure.internal.recipe.ShardedTask;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A task that runs in one of many processes: the one whose {@link LeaderLatch} leads.
 *
 * <p><b>Work that returns gives up leadership</b>, so do not start background work and return. The
 * latch resigns, another candidate leads, and this one enters the election again after a pause of 1
 * s, doubled each time up to one TTL; a term longer than a TTL resets it. To keep leading, loop
 * while {@link Lease#isHeld()}.
 *
 * <p>Each term runs the work in a new thread, with the term's lease. On loss the thread is
 * interrupted at once. On an orderly end (this task, the latch or the client is closed, or the
 * latch resigns) it is interrupted, and the lease is released after the work has returned or the
 * latch's drain time has passed.
 *
 * <p>Work that ignores its interrupt continues while another process leads, and then only the
 * fencing token protects its data. Two runs of one task never overlap: until such work has
 * returned, this process resigns from each further term, reports {@link
 * CoordinationEvent.TaskStuck}, and lists the problem in {@link Health#problems()}. The health also
 * lists work that has failed three times in a row.
 */
public interface SingletonTask extends AutoCloseable {
  /** The user's work. */
  @FunctionalInterface
  interface Work {
    /**
     * Does the work of one term. Returning while the lease is held ends the term.
     *
     * @param lease the term's lease, with the token for guarded writes
     * @throws InterruptedException if it was interrupted, which is the normal end of a term
     * @throws Exception if it failed; see {@link OnFailure}
     */
    void run(Lease lease) throws Exception;
  }

  /** The user's work in a {@linkplain #schedule scheduled} task. */
  @FunctionalInterface
  interface DueWork {
    /**
     * Does the work of one due time. Returning normally means that it is done, so throw an
     * exception if the work was interrupted before its end.
     *
     * @param lease the term's lease, with the token for guarded writes
     * @param due the due time, the same in each start of one run
     * @throws InterruptedException if it was interrupted, because the term ends
     * @throws Exception if it failed; it is started again, twice at most
     */
    void run(Lease lease, Instant due) throws Exception;
  }

  /** The user's work in a {@linkplain #startShards sharded} task. */
  @FunctionalInterface
  interface ShardWork {
    /**
     * Does the work of one shard, until it is interrupted.
     *
     * @param lease the shard's lease, with the token for guarded writes
     * @param shard its number, counted from 0
     * @throws InterruptedException if it was interrupted, because the shard moves or was lost
     * @throws Exception if it failed; it is run again after a pause
     */
    void run(Lease lease, int shard) throws Exception;
  }

  /** What happens when the work throws while its lease is held. */
  enum OnFailure {
    /** It is run again in the same term, after a growing, jittered pause. The default. */
    RETRY,
    /** The latch resigns, so that another process can try; this one becomes a standby. */
    RESIGN,
    /** The latch is closed, and {@link SingletonTask#completion()} fails. */
    FAIL
  }

  /**
   * Runs the work whenever the latch leads, with {@link OnFailure#RETRY}.
   *
   * @param latch the candidacy; if it was not started, this starts it, and {@link #close()} closes
   *     it
   * @param work the work
   * @return the running task
   * @throws IllegalArgumentException if the latch is not this library's own
   * @throws ClientClosedException if the latch or its client is closed
   */
  static SingletonTask start(LeaderLatch latch, Work work) {
    return start(latch, OnFailure.RETRY, work);
  }

  /**
   * Runs the work whenever the latch leads.
   *
   * @param latch the candidacy; if it was not started, this starts it, and {@link #close()} closes
   *     it
   * @param onFailure what happens when the work throws
   * @param work the work
   * @return the running task
   * @throws IllegalArgumentException if the latch is not this library's own
   * @throws ClientClosedException if the latch or its client is closed
   */
  static SingletonTask start(LeaderLatch latch, OnFailure onFailure, Work work) {
    return LatchTask.start(latch, onFailure, work);
  }

  /**
   * Runs the work once for each due time, in the replica that leads.
   *
   * <p><b>A run can be started more than once</b>, with the same due time and a greater token: when
   * its process died or lost the lease before the end was recorded, or when the work threw. For
   * exactly once, store the due time in the work's own guarded transaction. A run that was recorded
   * as finished is not repeated. After three starts without a finish the due time is skipped and
   * reported as {@link CoordinationEvent.RunSkipped}.
   *
   * <p>In an orderly close, a run that has begun may finish: it is interrupted when half of the
   * latch's {@linkplain LeaderLatch#drainWithin drain time} has passed, 5 seconds by default. Then
   * the next leader starts it again, and this one does not count as a start. A run that needs
   * longer each time never finishes; {@link CoordinationEvent.RunInterrupted} and {@link
   * Health#problems()} tell.
   *
   * <p>Runs do not overlap. Due times that pass during a run, or while no replica leads, are
   * missed: the latest of them is run, and {@link CoordinationEvent.RunsMissed} lists the others.
   * Nothing is due before the first leader has started with this schedule, so a changed one runs at
   * its next time. {@link Schedule#never()} switches the task off.
   *
   * <p>The clocks of the hosts may differ by less than the interval. A replica whose clock is
   * further behind refuses to run, resigns, and lists the problem in {@link Health#problems()}.
   *
   * <p>{@link Jobs} shows the last run, and can pause the job or start an extra run. The state is
   * in {@linkplain Cells cells} whose keys end in {@code :<election>}. A run costs about three
   * reads and three writes of the store.
   *
   * @param latch a new candidacy, which this starts and {@link #close()} closes; its name has 246
   *     bytes at most
   * @param schedule when the work is due, the same in all replicas; one that has ended is accepted
   * @param work the work
   * @return the running task
   * @throws IllegalArgumentException if the latch is not this library's own, its name is too long,
   *     or the schedule returns no later time
   * @throws IllegalStateException if the latch was started already
   * @throws ClientClosedException if the latch or its client is closed
   */
  static SingletonTask schedule(LeaderLatch latch, Schedule schedule, DueWork work) {
    ZoneId zone = schedule instanceof ZonedSchedule zoned ? zoned.zone() : ZoneId.of("UTC");
    return ScheduledWork.start(latch, schedule, zone, work);
  }

  /**
   * Divides work among all replicas: each of a number of shards runs in one of them.
   *
   * <p><b>A shard can have no owner for a while</b>: after a crash until the TTL of the dead
   * replica has passed, and while it moves until its work has stopped, for the latch's drain time
   * at most. It never has two owners, in the sense of every {@link Lease}.
   *
   * <p>The replicas have the same number of shards each, or one more. The remainders of several
   * tasks are spread over the replicas. When a replica joins or leaves, only the shards move that
   * have to, and each is released after its work has returned. A shard whose work ignores its
   * interrupt does not run in the same process again until that work has returned. Each shard has a
   * thread and an entry in the store, but all share the client's session. The owner of shard 3 of
   * 16 is the leader of the election {@code <name>/16/3}.
   *
   * @param latch a new candidacy, which is not started itself: it names the task, and has the drain
   *     time and loss policy of each shard. While its {@linkplain LeaderLatch#fitness fitness} is
   *     0, this replica has no shards; all other values count the same
   * @param shards 1 to 4,096; replicas with another number are another task
   * @param work the work of one shard
   * @return the running task; {@link #close()} stops the work, and the others take over its shards
   * @throws IllegalArgumentException if the latch is not this library's own, the number of shards
   *     is out of range, or the name or the client's metadata are too long
   * @throws IllegalStateException if the latch was started already
   * @throws ClientClosedException if the client is closed
   */
  static SingletonTask startShards(LeaderLatch latch, int shards, ShardWork work) {
    return ShardedTask.start(latch, shards, work);
  }

  /**
   * Reads the last and the next run of a {@linkplain #schedule scheduled} task from the store,
   * whichever replica leads. Blocks and fails like {@link Jobs#status}.
   *
   * @return empty if this task has no schedule, or no replica has started it yet
   * @throws InterruptedException if the thread is interrupted
   */
  default Optional<JobStatus> jobStatus() throws InterruptedException {
    return Optional.empty();
  }

  /**
   * Completes when the task has ended: normally after {@link #close()}, or with the work's
   * exception under {@link OnFailure#FAIL}. Completed on the client's executor.
   *
   * @return the end
   */
  CompletionStage<Void> completion();

  /**
   * Interrupts the work and waits for it to return, for the latch's drain time at most. Closes the
   * latch too if {@link #start} has started it; otherwise the latch stays in the election and leads
   * without this task. Idempotent, never throws; an interrupt of the caller ends the waiting and
   * stays in its flag. Does not wait if it is called by the work itself or by a listener of the
   * latch.
   */
  @Override
  void close();

  /**
   * Waits for {@link #completion()}.
   *
   * @param timeout how long to wait
   * @return true if the task has ended
   * @throws InterruptedException if the thread is interrupted
   */
  boolean awaitCompletion(Duration timeout) throws InterruptedException;
}

package io.tenure.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Runs a method once for each due time, in one of all replicas of the application.
 *
 * <p>A run can be started more than once with the same due time, as {@link
 * io.tenure.SingletonTask#schedule} says, which does the work. The method may take the {@link
 * io.tenure.Lease} and the due time (an {@link java.time.Instant}) as parameters. Returning
 * normally means that the run is finished; if it returns a future or a reactive type, the end of
 * that does. When the application stops, the method is interrupted after half of {@link
 * #drainWithin}, and what it has returned is cancelled.
 *
 * <p>Set either {@link #cron} or {@link #every}. All attributes may contain placeholders. What can
 * never run is refused when the application starts.
 */
@Documented
@Reflective
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface LeaderScheduled {
  /**
   * The job's name, which all replicas share. It is also the name of the election.
   *
   * @return a name that no other job in the namespace has
   */
  String name();

  /**
   * When the job is due, as a cron expression of Spring's, with seconds.
   *
   * @return for example {@code 0 0 2 * * *} for each night at two; {@code -} disables the job
   */
  String cron() default "";

  /**
   * The time zone of the cron expression. Unlike with {@code @Scheduled}, the default is UTC and
   * not the host's zone, so that all replicas agree. If you set no zone and the host is not in UTC,
   * the log has a warning.
   *
   * @return a zone's id
   */
  String zone() default "UTC";

  /**
   * How often the job is due, at multiples since 1970.
   *
   * @return whole seconds, such as {@code 10m} or {@code PT1H}
   */
  String every() default "";

  /**
   * How long the application waits for a run in progress when it stops, or hands leadership over.
   * The run may go on for half of this time, and is interrupted then. After the whole time another
   * replica may lead, even if the run has not returned.
   *
   * <p>A job that needs longer: {@code drainWithin = "10m"}. What stops the application, such as
   * Kubernetes with its grace period, must wait longer than that.
   *
   * @return such as {@code 30s} or {@code PT10M}; empty for the default of 10 seconds
   */
  String drainWithin() default "";

  /**
   * Whether each run is one transaction of the application's database, which cannot commit after a
   * run of a newer leader has begun. Any exception rolls it back. The method must return {@code
   * void}. Other transactions, threads and services are not covered.
   *
   * <p>If that database is also the store, however the client was configured, the transaction
   * begins with {@link SpringLeaseGuard#require}, and <b>the server ends it if it gets no statement
   * for the lease's time to live</b>. {@link SpringFencingGuard#admit} follows if the guard's table
   * exists. With any other store, the transaction begins with {@code admit} alone.
   *
   * @return false by default
   */
  boolean fenced() default false;
}

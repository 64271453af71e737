package io.tenure.testkit.sim;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The programs of the simulation, one for each recipe, with the checks that are specific to it.
enum Program {
  LOCK(
      27,
      LockProgram::new,
      "grants in a local queue",
      "guarded writes",
      "refusals at the guard",
      "lost: AT_MOST_ELAPSED"),
  LATCH(25, LatchProgram::new, "terms released", "terms lost", "observers up to date"),
  FITNESS(
      3,
      FitnessProgram::new,
      "fitness functions that throw",
      "fitness functions that hang",
      "fit candidates without a change",
      "leaders that let a fitter one lead"),
  SCHEDULE(
      3,
      ScheduleProgram::new,
      "runs finished",
      "runs started again",
      "runs that throw",
      "runs interrupted",
      "due times missed",
      "due times skipped"),
  JOB_CONTROL(2, JobControlProgram::new, "manual runs finished", "pauses", "commands that fail"),
  SHARED(
      10,
      SharedProgram::new,
      "shared leases",
      "leases beside shared ones",
      "several locks at once"),
  SHARDS(1, ShardProgram::new, "shards left"),
  CELLS(26, CellProgram::new, "cells swapped", "cells not swapped", "swaps unknown"),
  // These schedules take two to four times as long, since they switch between threads.
  TASK(
      3,
      TaskProgram::new,
      "tasks interrupted",
      "tasks that throw",
      "tasks that completed",
      "latches closed",
      "releases after work that took time to stop",
      "releases while work continues"),
  BLOCKING(
      2,
      BlockingProgram::new,
      "grants in a local queue",
      "threads interrupted",
      "outages reported"),
  JOB_INCIDENTS(
      1,
      JobIncidentProgram::new,
      "runs over their limit",
      "stuck runs that lost their lease",
      "DrainTimedOut",
      "runs cancelled",
      "fixed delays kept",
      "retries on time",
      "pauses"),
  JOB_KEYS(
      1,
      JobKeysProgram::new,
      "keys added",
      "keys changed",
      "keys removed",
      "keys returned",
      "runs of keys recorded",
      "runs of keys started again",
      "past times added",
      "owed runs checked"),
  KEY_INCIDENTS(
      1,
      KeyIncidentProgram::new,
      "stuck keys",
      "runs beside a stuck key",
      "runs over their limit",
      "runs cancelled",
      "runs given up as late",
      "due times reported",
      "due times in a pause"),
  SPREAD(1, SpreadProgram::new, "moves of reports", "moves of invoices"),
  OVERLOAD(
      1,
      OverloadProgram::new,
      "inherited exclusive entries",
      "inherited shared entries",
      "calls timed out",
      "futures cancelled",
      "threads interrupted",
      "calls that gave up in an outage"),
  JOB_CHECK(
      1,
      JobCheckProgram::new,
      "checks that throw",
      "runs that end while their check fails",
      "handovers of reports",
      "handovers of invoices",
      "runs repeated after a loss"),
  STEPS(
      1,
      StepsProgram::new,
      "guarded writes",
      "steps that throw",
      "steps over their limit",
      "stuck steps",
      "stuck shards"),
  SERVICE(
      1,
      ServiceProgram::new,
      "guarded writes",
      "steps of a service",
      "openings that throw",
      "unknown writes",
      "calls forwarded",
      "calls forwarded again",
      "calls without a leader",
      "forwards that are applied and then refused"),
  SHARDED_SERVICE(
      1,
      ShardedServiceProgram::new,
      "guarded writes",
      "openings that throw",
      "changes of the division",
      "calls forwarded",
      "calls forwarded again");

  private static final int FEWEST = 200;
  private static final Duration SHORT = Duration.ofSeconds(20);
  private static final int ONE_IS_LONG_OF = 5;

  private final int percent;
  private final Supplier<Consumer<Simulation>> program;
  private final List<String> sometimes;

  Program(int percent, Supplier<Consumer<Simulation>> program, String... sometimes) {
    this.percent = percent;
    this.program = program;
    this.sometimes = List.of(sometimes);
  }

  /// Events that should happen in some of its schedules.
  List<String> sometimes() {
    return sometimes;
  }

  /// Its share of a number of schedules, on each store; enough for every event to happen.
  long share(long schedules) {
    return Math.max(FEWEST, schedules * percent / 100 / StoreProfile.values().length);
  }

  /// Creates the program for one schedule.
  Consumer<Simulation> begin() {
    return program.get();
  }

  /// Most schedules have 20 s of faults; every fifth has 60 s, for slow effects.
  static Setup setup(StoreProfile profile, long seed) {
    Setup usual = Simulation.on(profile);
    return Math.floorMod(seed, ONE_IS_LONG_OF) == 0 ? usual : usual.lasting(SHORT);
  }
}

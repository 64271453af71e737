package io.tenure.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A program that has no terminal, and runs in a session and a process group of its own. */
final class ProcessGroup implements Program {
  /**
   * A shell script that sends SIGTERM to the group, checks every 100 ms whether the group has
   * ended, and finally kills what is left. A script is needed because Java cannot send a signal to
   * a process group.
   */
  private static final String STOP =
      """
      kill -s TERM -- "-$1" 2>/dev/null || exit 0
      while [ "$2" -gt 0 ] && kill -s 0 -- "-$1" 2>/dev/null; do
        sleep 0.1
        set -- "$1" "$(($2 - 1))"
      done
      kill -s KILL -- "-$1" 2>/dev/null
      exit 0
      """;

  private static final String SIGNAL = "kill -s \"$2\" -- \"-$1\" 2>/dev/null";
  private static final int STEP_MILLIS = 100;

  private final Process leader;

  private ProcessGroup(Process leader) {
    this.leader = leader;
  }

  /**
   * Starts the builder's command.
   *
   * @throws IllegalStateException if this system has no {@code setsid}
   */
  static ProcessGroup start(ProcessBuilder builder) {
    List<String> command = Stream.concat(Stream.of("setsid"), builder.command().stream()).toList();
    try {
      return new ProcessGroup(builder.command(command).start());
    } catch (IOException e) {
      throw new IllegalStateException(
          "exec needs the program setsid, which is part of util-linux and busybox", e);
    }
  }

  @Override
  public Process leader() {
    return leader;
  }

  @Override
  public void terminate() throws InterruptedException {
    run(SIGNAL, "TERM");
  }

  @Override
  public void stop(Duration grace) throws InterruptedException {
    run(STOP, "" + grace.toMillis() / STEP_MILLIS);
  }

  @Override
  public boolean isRunning() throws InterruptedException {
    if (ProcessStatus.own().isEmpty()) {
      return run(SIGNAL, "0") == 0;
    }
    return ProcessStatus.pids().stream()
        .flatMap(pid -> ProcessStatus.of(pid).stream())
        .anyMatch(process -> process.group() == leader.pid());
  }

  private int run(String script, String argument) throws InterruptedException {
    try {
      return new ProcessBuilder("sh", "-c", script, "sh", "" + leader.pid(), argument)
          .start()
          .waitFor();
    } catch (IOException e) {
      leader.destroyForcibly();
      throw new IllegalStateException("cannot stop the program's process group", e);
    }
  }
}

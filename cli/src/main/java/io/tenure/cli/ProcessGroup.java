package io.tenure.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A program and all processes that it starts, except those that leave its group on purpose. */
final class ProcessGroup {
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

  /**
   * A shell script that runs the program as an interactive shell would, in its own process group
   * that controls the terminal. If the program is suspended, the script resumes it, because the
   * program would otherwise keep the lock while doing nothing.
   */
  private static final String IN_FOREGROUND =
      """
      trap : INT
      set -m
      sh -c 'echo $$ >"$0"; exec "$@"' "$@"
      code=$?
      while kill -s 0 "$(cat "$1")" 2>/dev/null; do
        fg >/dev/null
        code=$?
      done
      exit $code
      """;

  private static final String SIGNAL = "kill -s \"$2\" -- \"-$1\" 2>/dev/null";
  private static final int STEP_MILLIS = 100;

  /** This constant and the next two are indexes into the fields that {@link #status} returns. */
  private static final int STATE = 0;

  private static final int GROUP = 2;
  private static final int FOREGROUND_GROUP = 5;

  private final Process leader;
  private final String id;

  private ProcessGroup(Process leader, String id) {
    this.leader = leader;
    this.id = id;
  }

  /**
   * Starts a program in a new process group, with this process's standard streams. If this process
   * is in the foreground of a terminal, the program takes over the terminal.
   *
   * @param program the program and its arguments, as they were typed
   * @param lock the value of {@code TENURE_LOCK} in its environment
   * @param token the value of {@code TENURE_FENCING_TOKEN}
   * @throws IllegalStateException if this system has no {@code setsid}
   */
  static ProcessGroup start(List<byte[]> program, String lock, String token)
      throws InterruptedException {
    ProcessBuilder builder = new ProcessBuilder().inheritIO();
    Map<String, String> variables = builder.environment();
    variables.put("TENURE_LOCK", lock);
    variables.put("TENURE_FENCING_TOKEN", token);
    List<String> command = ProgramWords.command(lock, program, variables.keySet());
    try {
      if (hasTerminal() && ProgramWords.passThroughShells(variables.keySet())) {
        return startInForeground(builder, command);
      }
      Process leader = builder.command(joined(List.of("setsid"), command)).start();
      return new ProcessGroup(leader, "" + leader.pid());
    } catch (IOException e) {
      throw new IllegalStateException(
          "exec needs the program setsid, which is part of util-linux and busybox", e);
    }
  }

  private static ProcessGroup startInForeground(ProcessBuilder builder, List<String> command)
      throws IOException, InterruptedException {
    Path file = Files.createTempFile("tenure-", ".pid");
    file.toFile().deleteOnExit();
    List<String> shell = List.of("sh", "-c", IN_FOREGROUND, "sh", file.toString());
    Process leader = builder.command(joined(shell, command)).start();
    String id = "";
    while (id.isEmpty() && leader.isAlive()) {
      TimeUnit.MILLISECONDS.sleep(1);
      id = Files.readString(file).strip();
    }
    return new ProcessGroup(leader, id);
  }

  private static List<String> joined(List<String> one, List<String> other) {
    return Stream.concat(one.stream(), other.stream()).toList();
  }

  /** Tells whether this process is in the foreground process group of a terminal. */
  private static boolean hasTerminal() {
    List<String> own = status(Path.of("/proc/self/stat"));
    return !own.isEmpty() && own.get(GROUP).equals(own.get(FOREGROUND_GROUP));
  }

  /**
   * Returns the fields of a {@code /proc/PID/stat} file that follow the process name. The list is
   * empty if the process has ended, or the system is not Linux.
   */
  private static List<String> status(Path file) {
    try {
      String line = Files.readString(file, ISO_8859_1);
      return List.of(line.substring(line.lastIndexOf(')') + 2).split(" "));
    } catch (IOException e) {
      return List.of();
    }
  }

  /**
   * Returns the program's process, or the wrapper shell that exits with the program's exit code.
   */
  Process leader() {
    return leader;
  }

  /** Sends SIGTERM to the group. */
  void terminate() throws InterruptedException {
    run(SIGNAL, "TERM");
  }

  /** Sends SIGTERM to the group, and kills the processes that remain after the grace period. */
  void stop(Duration grace) throws InterruptedException {
    run(STOP, "" + grace.toMillis() / STEP_MILLIS);
  }

  /**
   * Tells whether any process of the group is still running. Zombies do not count, because they may
   * stay forever in a container, where this JVM is the init process that would have to reap them.
   */
  boolean isRunning() throws InterruptedException {
    Path processes = Path.of("/proc");
    if (status(processes.resolve("self/stat")).isEmpty()) {
      return run(SIGNAL, "0") == 0;
    }
    try (var all = Files.newDirectoryStream(processes, "[0-9]*")) {
      for (Path process : all) {
        if (isMember(status(process.resolve("stat")))) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      throw new IllegalStateException("cannot list processes", e);
    }
  }

  private boolean isMember(List<String> status) {
    return !status.isEmpty() && status.get(GROUP).equals(id) && !status.get(STATE).equals("Z");
  }

  private int run(String script, String argument) throws InterruptedException {
    try {
      return new ProcessBuilder("sh", "-c", script, "sh", id, argument).start().waitFor();
    } catch (IOException e) {
      leader.destroyForcibly();
      throw new IllegalStateException("cannot stop the program's process group", e);
    }
  }
}

package io.tenure.cli;

import io.tenure.CoordinationException;
import io.tenure.OutcomeUnknownException;
import io.tenure.internal.support.Causes;
import io.tenure.internal.support.SettingText;
import io.tenure.spi.Printable;
import java.io.FileDescriptor;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The main class of the {@code tenure} CLI. Without arguments it prints the help text. */
public final class TenureCommand {
  static final int DONE = 0;
  static final int NOT_DONE = 1;
  static final int MISUSED = 2;
  static final int UNKNOWN = 3;

  private static final String NAME = "tenure";

  private TenureCommand() {}

  /**
   * Runs the command, and ends the JVM with its exit code.
   *
   * @param args see {@code --help}
   */
  public static void main(String... args) {
    LocaleText locale = LocaleText.ofThisProcess();
    PrintStream err = locale.stream(FileDescriptor.err);
    // Log lines go to System.err and also contain users' names for locks and jobs, so they must be
    // encoded in the same way as the command's own output.
    System.setErr(err);
    System.exit(run(locale.stream(FileDescriptor.out), err, () -> Invocation.ofThisProcess(args)));
  }

  static int run(
      PrintStream out, PrintStream err, Map<String, String> environment, String... args) {
    return run(out, err, () -> Invocation.of(environment, args));
  }

  private static int run(PrintStream out, PrintStream err, Supplier<Invocation> invocation) {
    try {
      return run(out, err, invocation.get());
    } catch (IllegalArgumentException e) {
      return failed(err, e, MISUSED);
    } catch (OutcomeUnknownException e) {
      return failed(err, e, UNKNOWN);
    } catch (CoordinationException | IllegalStateException e) {
      return failed(err, e, NOT_DONE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      err.println(NAME + ": interrupted; a change may have been made");
      return UNKNOWN;
    }
  }

  /**
   * Runs the invocation. A hint for the user ({@link Answer#remark}) goes to standard error only if
   * there is a console. JDK 22 to 24 report a console even without a terminal, so those versions
   * always print the hint.
   */
  @SuppressWarnings("SystemConsoleNull")
  private static int run(PrintStream out, PrintStream err, Invocation invocation)
      throws InterruptedException {
    List<String> own = invocation.ownWords();
    if (own.isEmpty() || own.contains("--help") || List.of("help", "-h").contains(own.get(0))) {
      out.print(Usage.TEXT);
      return own.isEmpty() ? MISUSED : DONE;
    }
    if (List.of("--version", "version").contains(own.get(0))) {
      out.println(NAME + " " + version());
      return DONE;
    }
    if (own.get(0).equals("completion")) {
      out.print(Completion.script());
      return DONE;
    }
    Arguments arguments =
        Arguments.parse(
            new CommandLine(invocation.words().toArray(String[]::new)), invocation.environment());
    if (arguments.action() == Action.EXEC) {
      SettingText.suspiciousName("the name", arguments.name().substring("lock/".length()))
          .ifPresent(warning -> err.println(NAME + ": " + warning));
      return Execution.run(arguments, invocation.last(arguments.program().size()), err);
    }
    if (arguments.action() == Action.SIDECAR) {
      Sidecar.run(arguments);
      return DONE;
    }
    // Warn if the namespace looks mistyped. The commands exec and sidecar were handled above and do
    // not need this check, because they create a client, which logs the same warning.
    SettingText.suspiciousName("the namespace", arguments.namespace())
        .ifPresent(warning -> err.println(NAME + ": " + warning));
    if (arguments.action() == Action.STATUS) {
      new StatusCommand(arguments, out, err, Terminal.of(System.getenv())).run();
      return DONE;
    }
    Answer answer = Operations.run(arguments);
    if (arguments.json()) {
      out.println(Answer.toJson(answer.json()));
    } else {
      answer.lines().forEach(line -> out.println(Printable.line(line)));
      if (System.console() != null) {
        answer.remark().ifPresent(remark -> err.println(Printable.line(remark)));
      }
    }
    answer.warning().ifPresent(warning -> err.println(NAME + ": " + Printable.line(warning)));
    return answer.isDone() ? DONE : NOT_DONE;
  }

  private static String version() {
    return Optional.ofNullable(TenureCommand.class.getPackage().getImplementationVersion())
        .orElse("from its sources");
  }

  private static int failed(PrintStream err, RuntimeException e, int code) {
    err.println(
        Printable.line(NAME + ": " + (code == MISUSED ? e.getMessage() : Causes.message(e))));
    return code;
  }
}

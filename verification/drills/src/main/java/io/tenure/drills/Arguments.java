package io.tenure.drills;

import io.tenure.cli.Durations;
import java.time.Duration;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The base class for the command lines of the three programs. Subclasses add their own options. */
@Command(sortOptions = false, abbreviateSynopsis = true)
abstract class Arguments {
  @Option(names = "--help", usageHelp = true, description = "Show this help.")
  boolean help;

  /**
   * Sets the options' fields.
   *
   * @throws IllegalArgumentException with a message for the user, if the arguments are invalid
   */
  final void read(String... args) {
    try {
      commandLine().parseArgs(args);
    } catch (UnmatchedArgumentException e) {
      // The message omits what follows an equals sign, because that part may be a secret.
      throw io.tenure.cli.CommandLine.unknown(e.getUnmatched().get(0));
    } catch (ParameterException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  final String usage() {
    return commandLine().getUsageMessage();
  }

  private CommandLine commandLine() {
    return new CommandLine(this)
        .setExpandAtFiles(false)
        .setOverwrittenOptionsAllowed(true)
        .registerConverter(Duration.class, converter(Durations::parse))
        .registerConverter(Stores.class, converter(this::store));
  }

  /** Finds a store that this program can start. By default, the store must form a cluster. */
  Stores store(String name) {
    return Stores.named(name, Stores.clusters());
  }

  /** Makes picocli show the parser's message without the name of its exception. */
  private static <T> ITypeConverter<T> converter(Function<String, T> parser) {
    return text -> {
      try {
        return parser.apply(text.strip());
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    };
  }
}

package io.tenure.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The arguments and environment variables that this process was started with.
 *
 * <p>In the C locale, which is common under cron and in containers, the JVM replaces all non-ASCII
 * characters. Two programs that name the same lock could then hold different locks. This class
 * therefore reads the original bytes from Linux's {@code /proc}.
 *
 * @param words the arguments
 * @param bytes the arguments as the original bytes, for the program that {@code exec} starts
 * @param environment the variables that begin with {@code TENURE_}
 */
record Invocation(List<String> words, List<byte[]> bytes, Map<String, String> environment) {
  /** Separates the CLI's own arguments from the program that {@code exec} runs. */
  static final String PROGRAM_FOLLOWS = "--";

  private static final String PREFIX = "TENURE_";

  /** Creates an invocation from arguments that are already correctly decoded. */
  static Invocation of(Map<String, String> environment, String... words) {
    return new Invocation(List.of(words), bytes(UTF_8, words), environment);
  }

  /**
   * Reads the invocation of this process.
   *
   * @param args the arguments as the JVM has read them
   * @throws IllegalArgumentException if the JVM has replaced characters and the original bytes are
   *     not available
   */
  static Invocation ofThisProcess(String... args) {
    return read(LocaleText.ofThisProcess(), Path.of("/proc/self"), System.getenv(), args);
  }

  /** Returns the last {@code count} arguments as the original bytes. */
  List<byte[]> last(int count) {
    return bytes.subList(bytes.size() - count, bytes.size());
  }

  static Invocation read(
      LocaleText locale, Path process, Map<String, String> variables, String... args) {
    Optional<List<byte[]>> typed =
        parts(process.resolve("cmdline")).flatMap(all -> last(all, args));
    List<String> words = new ArrayList<>();
    int own = Arrays.asList(args).indexOf(PROGRAM_FOLLOWS);
    for (int i = 0; i < args.length; i++) {
      String what = "argument " + (i + 1);
      if (typed.isEmpty()) {
        words.add(LocaleText.complete(args[i], what));
      } else {
        // The program's arguments are not validated, because they may be arbitrary bytes.
        words.add(own >= 0 && i > own ? args[i] : locale.read(typed.get().get(i), what));
      }
    }
    return new Invocation(
        words,
        typed.orElseGet(() -> bytes(locale.charset(), args)),
        environment(locale, parts(process.resolve("environ")), variables));
  }

  /**
   * Finds the original bytes of the arguments at the end of the JVM's command line. Returns empty
   * if they are not there, which happens when they come from an argument file.
   */
  private static Optional<List<byte[]>> last(List<byte[]> all, String... args) {
    if (all.size() < args.length) {
      return Optional.empty();
    }
    List<byte[]> last = all.subList(all.size() - args.length, all.size());
    Charset jvm = ProgramWords.jvmCharset();
    return last.stream().map(each -> new String(each, jvm)).toList().equals(List.of(args))
        ? Optional.of(last)
        : Optional.empty();
  }

  private static Map<String, String> environment(
      LocaleText locale, Optional<List<byte[]>> typed, Map<String, String> variables) {
    Map<String, String> ours = new HashMap<>();
    variables.forEach(
        (name, value) -> {
          if (name.startsWith(PREFIX)) {
            ours.put(name, typed.isPresent() ? value : LocaleText.complete(value, name));
          }
        });
    for (byte[] variable : typed.orElse(List.of())) {
      String name = new String(variable, ISO_8859_1).split("=", 2)[0];
      if (ours.containsKey(name)) {
        ours.put(name, locale.read(variable, name).substring(name.length() + 1));
      }
    }
    return ours;
  }

  /**
   * Reads a file from {@code /proc} and splits it at NUL bytes. Returns empty on systems other than
   * Linux.
   */
  private static Optional<List<byte[]>> parts(Path file) {
    try {
      String[] parts = Files.readString(file, ISO_8859_1).split("\0", -1);
      return Optional.of(bytes(ISO_8859_1, Arrays.copyOf(parts, parts.length - 1)));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static List<byte[]> bytes(Charset charset, String... words) {
    return Stream.of(words).map(word -> word.getBytes(charset)).toList();
  }
}

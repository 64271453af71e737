package io.tenure.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decodes and encodes text as terminals and other programs do: in the locale's charset, or in UTF-8
 * if the locale supports only ASCII.
 *
 * @param charset the charset
 */
record LocaleText(Charset charset) {
  /** The advice that ends an error message when the locale cannot decode or encode a text. */
  static final String REMEDY = ": set LC_ALL=C.UTF-8";

  private static final char REPLACED = '\uFFFD';

  /** Returns the instance for this process's locale. */
  static LocaleText ofThisProcess() {
    String name = System.getProperty("native.encoding", UTF_8.name());
    Charset locale = Charset.isSupported(name) ? Charset.forName(name) : UTF_8;
    return new LocaleText(locale.equals(US_ASCII) ? UTF_8 : locale);
  }

  /**
   * Decodes bytes in the locale's charset.
   *
   * @param what describes the text in an error message
   * @throws IllegalArgumentException if the bytes are invalid in this charset, or could also be
   *     UTF-8 with a different meaning
   */
  String read(byte[] bytes, String what) {
    String text = decode(bytes, charset).orElseThrow(() -> refusal(what + " is not in " + charset));
    // A script that is encoded in UTF-8 may run in a locale with a legacy charset, such as Latin-1.
    // Non-ASCII text in a legacy charset is hardly ever valid UTF-8. So if the bytes are also valid
    // UTF-8 and give a different text that way, the locale's decoding is probably wrong. Reject the
    // bytes instead of guessing.
    if (!decode(bytes, UTF_8).orElse(text).equals(text)) {
      throw refusal(what + " may be in " + charset + ", like this locale, or in UTF-8");
    }
    return text;
  }

  /**
   * Checks a text that the JVM has already decoded, when the original bytes are not available.
   *
   * @throws IllegalArgumentException if the JVM has replaced characters that it could not decode
   */
  static String complete(String text, String what) {
    if (text.indexOf(REPLACED) >= 0) {
      throw refusal(what + " has characters that this locale cannot read");
    }
    return text;
  }

  /** Returns a stream that prints characters outside the charset as JSON-style Unicode escapes. */
  PrintStream stream(FileDescriptor file) {
    return new PrintStream(new FileOutputStream(file), true, charset) {
      @Override
      public void print(String text) {
        super.print(writable(String.valueOf(text)));
      }
    };
  }

  String writable(String text) {
    if (charset.newEncoder().canEncode(text)) {
      return text;
    }
    return text.chars()
        .mapToObj(
            unit ->
                charset.newEncoder().canEncode((char) unit)
                    ? "" + (char) unit
                    : String.format("\\u%04x", unit))
        .collect(Collectors.joining());
  }

  private static Optional<String> decode(byte[] bytes, Charset charset) {
    try {
      return Optional.of(charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }

  private static IllegalArgumentException refusal(String why) {
    return new IllegalArgumentException(why + REMEDY);
  }
}

package io.tenure.cli;

import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the word that a typo was meant to be. */
final class Spelling {
  private static final int MIN_PREFIX = 3;
  private static final int MAX_SHORT_LENGTH = 6;

  private Spelling() {}

  /** Returns the known word that differs least from the typed one, if any is close. */
  static Optional<String> closest(String typed, Stream<String> known) {
    String word = typed.toLowerCase(Locale.ROOT);
    int allowed = word.length() <= MAX_SHORT_LENGTH ? 1 : 2;
    boolean mayBePrefix = word.replace("-", "").length() >= MIN_PREFIX;
    return known
        .filter(other -> edits(word, other) <= allowed || (mayBePrefix && other.startsWith(word)))
        .min(Comparator.comparingInt(other -> edits(word, other)));
  }

  /** Returns the end of a message that suggests a word. */
  static String question(String meant) {
    return "; did you mean '" + meant + "'?";
  }

  /** Counts the insertions, deletions, replacements and swaps that turn one word into another. */
  private static int edits(String from, String to) {
    int[][] edits = new int[from.length() + 1][to.length() + 1];
    for (int i = 0; i <= from.length(); i++) {
      for (int j = 0; j <= to.length(); j++) {
        if (i == 0 || j == 0) {
          edits[i][j] = i + j;
          continue;
        }
        int replaced = edits[i - 1][j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        edits[i][j] = Math.min(replaced, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
        if (i > 1
            && j > 1
            && from.charAt(i - 1) == to.charAt(j - 2)
            && from.charAt(i - 2) == to.charAt(j - 1)) {
          edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
        }
      }
    }
    return edits[from.length()][to.length()];
  }
}

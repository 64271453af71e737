package io.tenure.benchmarks.locks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Replaces the tables between two markers in the documentation page that shows the figures. */
final class FiguresPage {
  private static final String BEGIN = "<!-- figures -->\n";
  private static final String END = "\n<!-- end of figures -->";

  private FiguresPage() {}

  static void update(Path page, String figures) throws IOException {
    String text = Files.readString(page);
    int begin = text.indexOf(BEGIN);
    int end = text.indexOf(END);
    if (begin < 0 || end < begin) {
      throw new IllegalArgumentException(page + " lacks the markers around the figures");
    }
    Files.writeString(
        page, text.substring(0, begin) + BEGIN + figures.stripTrailing() + text.substring(end));
  }
}

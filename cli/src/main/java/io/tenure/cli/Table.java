package io.tenure.cli;

import io.tenure.spi.Printable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Rows of untrusted text in aligned columns, which are shortened to fit a terminal. */
final class Table {
  static final int WIDTH = 80;

  private static final String GAP = "  ";
  private static final String CUT = "..";

  /**
   * Characters from this code point on are mostly two columns wide, including CJK scripts and
   * emoji.
   */
  private static final int FIRST_WIDE = 0x2E80;

  private final List<String> header;
  private final List<Row> rows = new ArrayList<>();

  private record Row(boolean isTrouble, List<String> cells) {}

  Table(String... header) {
    this.header = List.of(header);
  }

  void add(boolean isTrouble, String... cells) {
    rows.add(new Row(isTrouble, Stream.of(cells).map(Printable::escape).toList()));
  }

  /** Returns the header and the rows, or an empty list if there are no rows. */
  List<String> lines(Terminal terminal) {
    if (rows.isEmpty()) {
      return List.of();
    }
    int[] widths = widths();
    List<String> lines = new ArrayList<>(List.of(terminal.bold(line(header, widths))));
    for (Row row : rows) {
      String line = line(row.cells(), widths);
      lines.add(row.isTrouble() ? terminal.red(line) : line);
    }
    return lines;
  }

  /**
   * Returns column widths that fit the line. The first two columns contain names and shrink first,
   * so that the sentences in the other columns stay readable.
   */
  private int[] widths() {
    int[] widths = header.stream().mapToInt(Table::width).toArray();
    for (Row row : rows) {
      for (int column = 0; column < widths.length; column++) {
        widths[column] = Math.max(widths[column], width(row.cells().get(column)));
      }
    }
    int room = WIDTH - GAP.length() * (widths.length - 1);
    for (int excess = IntStream.of(widths).sum() - room; excess > 0; excess--) {
      int widest =
          IntStream.range(0, widths.length)
              .boxed()
              .max(Comparator.comparingInt(column -> widths[column] * (column < 2 ? 5 : 2)))
              .orElseThrow();
      widths[widest]--;
    }
    return widths;
  }

  private static String line(List<String> cells, int[] widths) {
    StringBuilder line = new StringBuilder();
    for (int column = 0; column < widths.length; column++) {
      String text = fit(cells.get(column), widths[column]);
      line.append(text).append(" ".repeat(widths[column] - width(text))).append(GAP);
    }
    return line.toString().stripTrailing();
  }

  /**
   * Escapes a text and, if it is wider than {@code width}, replaces its middle with two dots. The
   * beginning and the end are kept, because names often differ only there.
   */
  static String fit(String untrusted, int width) {
    String text = Printable.escape(untrusted);
    if (width(text) <= width) {
      return text;
    }
    int[] points = text.codePoints().toArray();
    for (int kept = Math.min(points.length, width); ; kept--) {
      String shortened =
          new String(points, 0, kept / 2)
              + CUT
              + new String(points, points.length - (kept + 1) / 2, (kept + 1) / 2);
      if (width(shortened) <= width || kept == 0) {
        return shortened;
      }
    }
  }

  private static int width(String text) {
    return text.codePoints().map(point -> point >= FIRST_WIDE ? 2 : 1).sum();
  }
}

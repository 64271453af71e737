package io.tenure.drills;

import io.tenure.drills.Report.What;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Formatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Draws a drill as an SVG file: a row for each replica, with its terms as leader, its writes, and
 * what the drill did to it.
 */
final class Diagram {
  private static final int LEFT = 84;
  private static final int WIDTH = 860;
  private static final int TOP = 16;
  private static final int ROW = 62;
  private static final int BAR = 22;
  private static final int TOKEN_WIDTH = 62;

  private static final Set<What> ENDS_TERM =
      Set.of(What.KILLED, What.FROZEN, What.RELEASED, What.LOST, What.EXITED, What.DIED);
  private static final Set<What> ENDS_PROCESS = Set.of(What.KILLED, What.EXITED, What.DIED);

  private final List<TimedReport> moments;
  private final List<String> replicas;
  private final long startNanos;
  private final long endNanos;
  private final Formatter svg = new Formatter(Locale.ROOT);

  private Diagram(List<TimedReport> moments) {
    this.moments = moments;
    this.replicas = moments.stream().map(TimedReport::replica).distinct().sorted().toList();
    this.startNanos = moments.get(0).atNanos();
    this.endNanos = moments.get(moments.size() - 1).atNanos();
  }

  /** Writes the file, and returns its path. */
  static Path write(List<TimedReport> moments, Path file) throws IOException {
    Path absolute = file.toAbsolutePath();
    Files.createDirectories(absolute.getParent());
    return Files.writeString(absolute, new Diagram(moments).draw());
  }

  /** Draws all rows. */
  static String draw(List<TimedReport> moments) {
    return new Diagram(moments).draw();
  }

  private String draw() {
    int height = TOP + replicas.size() * ROW + 26;
    svg.format(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d'"
            + " font-family='sans-serif' font-size='12'>",
        LEFT + WIDTH + 20, height);
    svg.format("<rect width='100%%' height='100%%' fill='white'/>");
    drawSeconds(height - 26);
    for (int row = 0; row < replicas.size(); row++) {
      String replica = replicas.get(row);
      drawReplica(
          TOP + row * ROW + 26,
          replica,
          moments.stream().filter(moment -> moment.replica().equals(replica)).toList());
    }
    svg.format("</svg>");
    return svg.toString();
  }

  private void drawSeconds(int bottom) {
    long seconds = (endNanos - startNanos) / 1_000_000_000;
    long step = Math.max(1, seconds / 10);
    for (long second = 0; second <= seconds; second += step) {
      double x = x(startNanos + second * 1_000_000_000);
      svg.format("<path d='M%.1f %d V%d' stroke='#e5e5e5'/>", x, TOP, bottom);
      svg.format(
          "<text x='%.1f' y='%d' text-anchor='middle' fill='#777'>%d s</text>",
          x, bottom + 16, second);
    }
  }

  private void drawReplica(int y, String name, List<TimedReport> own) {
    svg.format("<text x='4' y='%d' fill='#222'>%s</text>", y + 15, name);
    for (int i = 0; i < own.size(); i++) {
      TimedReport moment = own.get(i);
      List<TimedReport> later = own.subList(i + 1, own.size());
      double x = x(moment.atNanos());
      switch (moment.report().what()) {
        case STARTED ->
            svg.format(
                "<path d='M%.1f %d H%.1f' stroke='#9aa5b1' stroke-width='2'/>",
                x, y + BAR / 2, end(later, ENDS_PROCESS));
        case ELECTED -> {
          double end = end(later, ENDS_TERM);
          bar(x, end, y, "#2b7a4b");
          String token = end - x < TOKEN_WIDTH ? "" : "token ";
          label(x + 4, y + 15, "white", token + moment.token());
        }
        case FROZEN -> bar(x, end(later, Set.of(What.THAWED)), y, "#9ecbe8");
        case APPENDED -> svg.format("<path d='M%.1f %d v5' stroke='#2b7a4b'/>", x, y + BAR + 1);
        default -> drawEvent(moment, x, y);
      }
    }
    // The "frozen" labels are drawn last, so that the bars do not cover them.
    own.stream()
        .filter(moment -> moment.is(What.FROZEN))
        .forEach(moment -> label(x(moment.atNanos()) + 4, y + 15, "#123", "frozen"));
  }

  private void drawEvent(TimedReport moment, double x, int y) {
    switch (moment.report().what()) {
      case KILLED -> label(x - 4, y - 4, "#b3261e", "✕ killed");
      case STOP_REQUESTED -> {
        // Only the first stop request in the drill gets a label. The later requests are not part of
        // the scenario: they just shut down the remaining replicas at the end.
        if (moments.stream()
            .filter(it -> it.is(What.STOP_REQUESTED))
            .findFirst()
            .equals(Optional.of(moment))) {
          label(x - 4, y - 4, "#555", "stopped");
        }
      }
      case REFUSED ->
          label(x - 4, y - 4, "#b3261e", "✕ late write, token " + moment.token() + ": rejected");
      case LANDED ->
          label(x - 4, y - 4, "#b3261e", "late write, token " + moment.token() + ": APPLIED");
      default -> {
        // Other kinds of event are not drawn. They appear only in the printed timeline.
      }
    }
  }

  private double end(List<TimedReport> later, Set<What> ends) {
    return x(
        later.stream()
            .filter(moment -> ends.contains(moment.report().what()))
            .mapToLong(TimedReport::atNanos)
            .findFirst()
            .orElse(endNanos));
  }

  private void bar(double from, double to, int y, String colour) {
    svg.format(
        "<rect x='%.1f' y='%d' width='%.1f' height='%d' rx='3' fill='%s'/>",
        from, y, Math.max(1, to - from), BAR, colour);
  }

  private void label(double x, int y, String colour, String text) {
    // A long label near the right edge is right-aligned, so that it fits.
    boolean isLate = x > LEFT + 0.8 * WIDTH && text.length() > 10;
    svg.format(
        "<text x='%.1f' y='%d' fill='%s' text-anchor='%s'>%s</text>",
        x, y, colour, isLate ? "end" : "start", text);
  }

  private double x(long atNanos) {
    return LEFT + (double) WIDTH * (atNanos - startNanos) / Math.max(1, endNanos - startNanos);
  }
}

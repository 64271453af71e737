package io.tenure.benchmarks.locks;

import java.util.ArrayList;
import java.util.Formatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Draws lock throughput as an SVG bar chart. All groups of bars share one scale. */
final class ThroughputChart {
  private static final int WIDTH = 820;
  private static final int MARGIN = 16;
  private static final int LEFT = 190;
  private static final int PLOT_WIDTH = 560;
  private static final int TOP = 40;
  private static final int HEADING = 32;
  private static final int BAR = 20;

  private record Bar(String library, double perSecond, boolean isTenure) {}

  private final Map<String, List<Bar>> groups = new LinkedHashMap<>();

  void add(String group, String library, double perSecond, boolean isTenure) {
    groups
        .computeIfAbsent(group, key -> new ArrayList<>())
        .add(new Bar(library, perSecond, isTenure));
  }

  String draw() {
    List<Bar> bars = groups.values().stream().flatMap(List::stream).toList();
    double scale = PLOT_WIDTH / bars.stream().mapToDouble(Bar::perSecond).max().orElse(1);
    Formatter svg = new Formatter(Locale.ROOT);
    svg.format(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif'"
            + " font-size='12' fill='#222'>%n",
        WIDTH, TOP + groups.size() * HEADING + bars.size() * BAR + MARGIN);
    // The chart has its own background, so that it is also legible on a dark page.
    svg.format("<rect width='100%%' height='100%%' rx='8' fill='white'/>%n");
    svg.format(
        "<text x='%d' y='28' font-size='16' font-weight='bold'>Locks acquired and released per"
            + " second (longer is better)</text>%n",
        MARGIN);
    int y = TOP;
    for (Map.Entry<String, List<Bar>> group : groups.entrySet()) {
      y += HEADING;
      svg.format(
          "<text x='%d' y='%d' font-weight='bold'>%s</text>%n", MARGIN, y - 6, group.getKey());
      for (Bar bar : group.getValue()) {
        drawBar(svg, bar, y, bar.perSecond() * scale);
        y += BAR;
      }
    }
    return svg.format("</svg>%n").toString();
  }

  private static void drawBar(Formatter svg, Bar bar, int y, double length) {
    svg.format(
        "<text x='%d' y='%d' text-anchor='end'>%s</text>%n", LEFT - 10, y + 12, bar.library());
    svg.format(
        "<rect x='%d' y='%d' width='%.1f' height='%d' fill='%s'/>%n",
        LEFT, y, length, BAR - 4, bar.isTenure() ? "#0072b2" : "#8a949e");
    svg.format("<text x='%.1f' y='%d'>%,.0f</text>%n", LEFT + length + 6, y + 12, bar.perSecond());
  }
}

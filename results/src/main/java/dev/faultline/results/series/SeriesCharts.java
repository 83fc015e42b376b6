package dev.faultline.results.series;

import dev.faultline.checkers.Times;
import dev.faultline.results.page.HtmlPage;
import dev.faultline.results.series.Observations.Progress;
import dev.faultline.results.text.NumberText;
import java.util.List;

/** Draws the SVG charts of a {@link SeriesPage}. Their numbers are also given as text. */
final class SeriesCharts {
  private static final double RATES_WIDTH = 180;
  private static final double BAR_HEIGHT = 44;
  private static final double CURVE_LEFT = 60;
  private static final double CURVE_WIDTH = 920;
  private static final double CURVE_BOTTOM = 140;
  private static final double CURVE_HEIGHT = 130;

  private SeriesCharts() {}

  /** Draws a bar for each night. The {@code rates} are those of the last nights. */
  static void drawRates(List<Night> nights, List<Rate> rates, HtmlPage page) {
    double highest = rates.stream().mapToDouble(Rate::fraction).max().orElse(0);
    double step = RATES_WIDTH / Math.max(7, nights.size());
    page.open("svg", "class", "rates", "viewBox", "0 0 180 64", "role", "img")
        .leaf("title", "Failing runs by night");
    for (int night = 0; night < nights.size(); night++) {
      int index = night - nights.size() + rates.size();
      Rate rate = index < 0 ? Rate.NONE : rates.get(index);
      double height =
          rate.failures() == 0 ? 2 : Math.max(4, BAR_HEIGHT * rate.fraction() / highest);
      page.open(
          "rect",
          "x",
          night * step,
          "y",
          BAR_HEIGHT - height,
          "width",
          0.75 * step,
          "height",
          height,
          "class",
          rate.failures() == 0 ? "passed" : "broken");
      page.leaf(
              "title",
              nights.get(night).describe() + ": " + (index < 0 ? "not seen" : rate.describe()))
          .close();
    }
    page.leaf(
            "text",
            "by night, up to %d %% of runs".formatted((int) Math.ceil(100 * highest)),
            "y",
            BAR_HEIGHT + 16)
        .close();
  }

  static void drawCoverage(List<Progress> curve, HtmlPage page) {
    Progress last = curve.getLast();
    long atHalfTime =
        curve.stream()
            .filter(each -> 2 * each.coreMillis() <= last.coreMillis())
            .mapToLong(Progress::covered)
            .max()
            .orElse(0);
    page.note(
        "Coverage points and call sites reached, and crash points tried. The second half of the hunt added %s of %s. While the curve rises, a longer hunt tests more."
            .formatted(
                NumberText.count(Math.max(0, last.covered() - atHalfTime)),
                NumberText.count(last.covered())));
    StringBuilder path = new StringBuilder("M" + CURVE_LEFT + " " + CURVE_BOTTOM);
    for (Progress each : curve) {
      path.append(" H")
          .append(
              Math.round(
                  CURVE_LEFT + CURVE_WIDTH * each.coreMillis() / Math.max(1, last.coreMillis())));
      path.append(" V")
          .append(
              Math.round(
                  CURVE_BOTTOM - CURVE_HEIGHT * each.covered() / Math.max(1, last.covered())));
    }
    page.open("div", "class", "wide")
        .open("svg", "viewBox", "0 0 1000 164", "role", "img")
        .leaf("title", "Coverage over time");
    page.emptyElement(
        "path",
        "class",
        "axis",
        "d",
        "M%s 0 V%s h%s".formatted(CURVE_LEFT, CURVE_BOTTOM, CURVE_WIDTH));
    page.emptyElement("path", "class", "curve", "d", path.toString());
    page.leaf(
        "text",
        NumberText.count(last.covered()),
        "x",
        CURVE_LEFT - 8,
        "y",
        CURVE_BOTTOM - CURVE_HEIGHT + 4,
        "text-anchor",
        "end");
    page.leaf("text", "0", "x", CURVE_LEFT - 8, "y", CURVE_BOTTOM + 4, "text-anchor", "end");
    page.leaf(
        "text",
        Times.duration(last.coreMillis() * 1_000_000) + " on all cores together",
        "x",
        CURVE_LEFT + CURVE_WIDTH,
        "y",
        CURVE_BOTTOM + 18,
        "text-anchor",
        "end");
    page.close().close();
  }
}

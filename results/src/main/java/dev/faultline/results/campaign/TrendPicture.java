package dev.faultline.results.campaign;

import dev.faultline.results.campaign.PlaceTrend.Night;
import dev.faultline.results.campaign.PlaceTrend.Tally;
import dev.faultline.results.text.MarkupWriter;
import dev.faultline.results.text.NumberText;
import java.util.List;

/**
 * Draws an SVG bar chart of successive campaigns, with the share of runs that passed and the median
 * recovery time. The numbers are also given as text.
 */
final class TrendPicture {

  private static final int MAX_BARS = 30;
  private static final double LEFT = 90;
  private static final double WIDTH = 1_000;
  private static final double BARS = 90;
  private static final double GAP = 34;
  private static final double MAX_STEP = 90;

  private final List<Night> nights;
  private final MarkupWriter page;
  private final double step;

  TrendPicture(List<Night> nights, MarkupWriter page) {
    this.nights = nights.subList(Math.max(0, nights.size() - MAX_BARS), nights.size());
    this.page = page;
    this.step = Math.min(MAX_STEP, (WIDTH - LEFT) / this.nights.size());
  }

  void draw() {
    double height = 2 * BARS + 2 * GAP + 20;
    page.open("div", "class", "wide");
    page.open("svg", "viewBox", "0 0 " + (int) WIDTH + " " + (int) height, "role", "img");
    page.leaf("title", "Passed runs and median recovery time per campaign");
    text(0, GAP + BARS / 2, "runs", "name");
    text(0, 2 * GAP + 1.5 * BARS, "recovery", "name");
    long slowest =
        nights.stream()
            .map(night -> night.tally().recoveryNanos())
            .mapToLong(nanos -> nanos == null ? 0 : nanos)
            .max()
            .orElse(0);
    for (int i = 0; i < nights.size(); i++) {
      night(nights.get(i), LEFT + i * step, slowest);
    }
    page.close().close();
  }

  private void night(Night night, double x, long slowest) {
    Tally tally = night.tally();
    double width = step * 0.7;
    double bottom = GAP + BARS;
    page.open("g").leaf("title", CampaignText.campaign(night.kept()) + ": " + words(tally));
    double y = bottom;
    y = bar(x, y, width, share(tally.passed(), tally), "passed");
    y = bar(x, y, width, share(tally.undecided(), tally), "undecided");
    bar(x, y, width, share(tally.broken(), tally), "broken");
    text(x, GAP - 6, tally.passed() + "/" + tally.runs(), "number");
    Long recovery = tally.recoveryNanos();
    if (recovery != null && slowest > 0) {
      double floor = 2 * (GAP + BARS);
      double top = bar(x, floor, width, BARS * recovery / slowest, "recovery");
      text(x, top - 5, NumberText.duration(recovery), "number");
    }
    if (step >= 40) {
      String day = CampaignText.minute(night.kept().campaign().started());
      text(
          x, 2 * (GAP + BARS) + 16, step >= 80 ? day.substring(5) : day.substring(5, 10), "number");
    }
    page.close();
  }

  private static String words(Tally tally) {
    return "%s of %s runs passed, %s failed"
        .formatted(tally.passed(), tally.runs(), tally.broken());
  }

  private static double share(int runs, Tally tally) {
    return tally.runs() == 0 ? 0 : BARS * runs / tally.runs();
  }

  /** Draws a bar upwards from {@code bottom}, and returns the y coordinate of its top. */
  private double bar(double x, double bottom, double width, double height, String kind) {
    if (height > 0) {
      page.empty(
          "rect", "x", x, "y", bottom - height, "width", width, "height", height, "class", kind);
    }
    return bottom - height;
  }

  private void text(double x, double y, String words, String kind) {
    page.leaf("text", words, "x", x, "y", y, "class", kind);
  }
}

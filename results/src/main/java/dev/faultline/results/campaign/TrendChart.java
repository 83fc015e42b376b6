package dev.faultline.results.campaign;

import dev.faultline.results.campaign.ConfigurationTrend.CampaignTotals;
import dev.faultline.results.campaign.ConfigurationTrend.Tally;
import dev.faultline.results.text.MarkupWriter;
import dev.faultline.results.text.NumberText;
import java.util.List;

/**
 * Draws an SVG bar chart of successive campaigns, with the share of runs that passed and the median
 * recovery time. The numbers are also given as text.
 */
final class TrendChart {

  private static final int MAX_BARS = 30;
  private static final double LEFT_MARGIN = 90;
  private static final double WIDTH = 1_000;
  private static final double BAR_HEIGHT = 90;
  private static final double GAP = 34;
  private static final double MAX_STEP = 90;

  private final List<CampaignTotals> campaigns;
  private final MarkupWriter page;
  private final double step;

  TrendChart(List<CampaignTotals> campaigns, MarkupWriter page) {
    this.campaigns = campaigns.subList(Math.max(0, campaigns.size() - MAX_BARS), campaigns.size());
    this.page = page;
    this.step = Math.min(MAX_STEP, (WIDTH - LEFT_MARGIN) / this.campaigns.size());
  }

  void draw() {
    double height = 2 * BAR_HEIGHT + 2 * GAP + 20;
    page.open("div", "class", "wide");
    page.open("svg", "viewBox", "0 0 " + (int) WIDTH + " " + (int) height, "role", "img");
    page.leaf("title", "Passed runs and median recovery time per campaign");
    text(0, GAP + BAR_HEIGHT / 2, "runs", "name");
    text(0, 2 * GAP + 1.5 * BAR_HEIGHT, "recovery", "name");
    long slowest =
        campaigns.stream()
            .map(totals -> totals.tally().recoveryNanos())
            .mapToLong(nanos -> nanos == null ? 0 : nanos)
            .max()
            .orElse(0);
    for (int i = 0; i < campaigns.size(); i++) {
      drawCampaign(campaigns.get(i), LEFT_MARGIN + i * step, slowest);
    }
    page.close().close();
  }

  private void drawCampaign(CampaignTotals totals, double x, long slowest) {
    Tally tally = totals.tally();
    double width = step * 0.7;
    double bottom = GAP + BAR_HEIGHT;
    page.open("g")
        .leaf("title", CampaignText.describeCampaign(totals.stored()) + ": " + describe(tally));
    double y = bottom;
    y = bar(x, y, width, barHeight(tally.passed(), tally), "passed");
    y = bar(x, y, width, barHeight(tally.inconclusive(), tally), "undecided");
    bar(x, y, width, barHeight(tally.failed(), tally), "broken");
    text(x, GAP - 6, tally.passed() + "/" + tally.runs(), "number");
    Long recovery = tally.recoveryNanos();
    if (recovery != null && slowest > 0) {
      double floor = 2 * (GAP + BAR_HEIGHT);
      double top = bar(x, floor, width, BAR_HEIGHT * recovery / slowest, "recovery");
      text(x, top - 5, NumberText.duration(recovery), "number");
    }
    if (step >= 40) {
      String day = CampaignText.formatMinute(totals.stored().campaign().started());
      text(
          x,
          2 * (GAP + BAR_HEIGHT) + 16,
          step >= 80 ? day.substring(5) : day.substring(5, 10),
          "number");
    }
    page.close();
  }

  private static String describe(Tally tally) {
    return "%s of %s runs passed, %s failed"
        .formatted(tally.passed(), tally.runs(), tally.failed());
  }

  private static double barHeight(int runs, Tally tally) {
    return tally.runs() == 0 ? 0 : BAR_HEIGHT * runs / tally.runs();
  }

  /** Draws a bar upwards from {@code bottom}, and returns the y coordinate of its top. */
  private double bar(double x, double bottom, double width, double height, String cssClass) {
    if (height > 0) {
      page.emptyElement(
          "rect",
          "x",
          x,
          "y",
          bottom - height,
          "width",
          width,
          "height",
          height,
          "class",
          cssClass);
    }
    return bottom - height;
  }

  private void text(double x, double y, String content, String cssClass) {
    page.leaf("text", content, "x", x, "y", y, "class", cssClass);
  }
}

package dev.faultline.results.campaign;

import dev.faultline.checkers.Times;
import dev.faultline.results.campaign.ConfigurationTrend.CampaignTotals;
import dev.faultline.results.campaign.ConfigurationTrend.Tally;
import dev.faultline.results.text.MarkupWriter;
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
  private static final double ROW_GAP = 34;
  private static final double MAX_BAR_SPACING = 90;

  private final List<CampaignTotals> campaigns;
  private final MarkupWriter page;
  private final double barSpacing;

  TrendChart(List<CampaignTotals> campaigns, MarkupWriter page) {
    this.campaigns = campaigns.subList(Math.max(0, campaigns.size() - MAX_BARS), campaigns.size());
    this.page = page;
    this.barSpacing = Math.min(MAX_BAR_SPACING, (WIDTH - LEFT_MARGIN) / this.campaigns.size());
  }

  void draw() {
    double height = 2 * BAR_HEIGHT + 2 * ROW_GAP + 20;
    page.open("div", "class", "wide");
    page.open("svg", "viewBox", "0 0 " + (int) WIDTH + " " + (int) height, "role", "img");
    page.leaf("title", "Passed runs and median recovery time per campaign");
    drawText(0, ROW_GAP + BAR_HEIGHT / 2, "runs", "name");
    drawText(0, 2 * ROW_GAP + 1.5 * BAR_HEIGHT, "recovery", "name");
    long maxRecoveryNanos =
        campaigns.stream()
            .map(totals -> totals.tally().recoveryNanos())
            .mapToLong(nanos -> nanos == null ? 0 : nanos)
            .max()
            .orElse(0);
    for (int i = 0; i < campaigns.size(); i++) {
      drawCampaign(campaigns.get(i), LEFT_MARGIN + i * barSpacing, maxRecoveryNanos);
    }
    page.close().close();
  }

  private void drawCampaign(CampaignTotals totals, double x, long maxRecoveryNanos) {
    Tally tally = totals.tally();
    double width = barSpacing * 0.7;
    double bottom = ROW_GAP + BAR_HEIGHT;
    page.open("g")
        .leaf("title", CampaignText.describeCampaign(totals.stored()) + ": " + describe(tally));
    double y = bottom;
    y = drawBar(x, y, width, barHeight(tally.passed(), tally), "passed");
    y = drawBar(x, y, width, barHeight(tally.inconclusive(), tally), "undecided");
    drawBar(x, y, width, barHeight(tally.failed(), tally), "broken");
    drawText(x, ROW_GAP - 6, tally.passed() + "/" + tally.runs(), "number");
    Long recovery = tally.recoveryNanos();
    if (recovery != null && maxRecoveryNanos > 0) {
      double floor = 2 * (ROW_GAP + BAR_HEIGHT);
      double top = drawBar(x, floor, width, BAR_HEIGHT * recovery / maxRecoveryNanos, "recovery");
      drawText(x, top - 5, Times.duration(recovery), "number");
    }
    if (barSpacing >= 40) {
      String day = CampaignText.formatUtcToMinute(totals.stored().campaign().started());
      drawText(
          x,
          2 * (ROW_GAP + BAR_HEIGHT) + 16,
          barSpacing >= 80 ? day.substring(5) : day.substring(5, 10),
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
  private double drawBar(double x, double bottom, double width, double height, String cssClass) {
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

  private void drawText(double x, double y, String content, String cssClass) {
    page.leaf("text", content, "x", x, "y", y, "class", cssClass);
  }
}

package dev.faultline.harness.explain;

import dev.faultline.results.explain.Explanation.BranchPoint;
import dev.faultline.results.explain.FailureRate;
import dev.faultline.results.text.NumberText;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Two consecutive branch points between which the failure rate rises. */
record Onset(BranchPoint before, BranchPoint after) {

  /** With fewer branches, a failure that occurs in one of five could well show in none. */
  private static final int MIN_RUNS = 14;

  /**
   * Returns the pair with the largest rise, or the earliest of those; empty if there is no rise.
   */
  static Optional<Onset> steepest(List<BranchPoint> points) {
    return IntStream.range(1, points.size())
        .mapToObj(i -> new Onset(points.get(i - 1), points.get(i)))
        .filter(onset -> onset.failureRateIncrease() > 0)
        .max(Comparator.comparingDouble(Onset::failureRateIncrease));
  }

  double failureRateIncrease() {
    return after.rate().fraction() - before.rate().fraction();
  }

  /** Interprets the failure rates of branch points in time order; empty if there are none. */
  static String describe(List<BranchPoint> points) {
    if (points.isEmpty()) {
      return "";
    }
    FailureRate all = combinedFailureRate(points);
    if (all.runs() < MIN_RUNS) {
      return "%s branches fail. That is too few runs for a conclusion."
          .formatted(all.formatCounts());
    }
    if (all.failures() == all.runs()) {
      return "Every branch fails, so there is no sign that the failure depends on timing.";
    }
    if (all.failures() == 0) {
      return "No branch fails, so the failure seems to depend on the timing of its last steps.";
    }
    // Neighbouring points have few runs, so compare all runs before and after each interval.
    return IntStream.range(1, points.size())
        .boxed()
        .min(Comparator.comparingDouble(i -> pValue(points, i)))
        .filter(i -> pValue(points, i) * (points.size() - 1) <= FailureRate.SIGNIFICANCE)
        .map(i ->
            "The failure rate rises between %s s and %s s: %s earlier branches fail, and %s later ones. Look at what happened in that interval."
                .formatted(
                    NumberText.seconds(points.get(i - 1).nanos()),
                    NumberText.seconds(points.get(i).nanos()),
                    combinedFailureRate(points.subList(0, i)).formatCounts(),
                    combinedFailureRate(points.subList(i, points.size())).formatCounts()))
        .orElse(
            "%s branches fail. These runs show no significant rise at any time."
                .formatted(all.formatCounts()));
  }

  /**
   * Tests whether the points from index {@code firstLater} on fail more often than the earlier
   * ones.
   */
  private static double pValue(List<BranchPoint> points, int firstLater) {
    return combinedFailureRate(points.subList(firstLater, points.size()))
        .pValueOfExceeding(combinedFailureRate(points.subList(0, firstLater)));
  }

  private static FailureRate combinedFailureRate(List<BranchPoint> points) {
    return points.stream().map(BranchPoint::rate).reduce(FailureRate.of(0, 0), FailureRate::plus);
  }
}

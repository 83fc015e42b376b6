package dev.faultline.results.explain;

/**
 * How many of several runs failed.
 *
 * @param low the lower bound of the 95% confidence interval of the probability of a failure
 * @param high its upper bound
 */
public record FailureRate(int failures, int runs, double low, double high) {

  /** The largest p-value at which a difference between two rates counts as real. */
  public static final double SIGNIFICANCE = 0.0501; // 3 of 3 against 0 of 3 is exactly 0.05.

  /** The 97.5th percentile of the standard normal distribution. */
  private static final double Z = 1.959964;

  /** Returns a rate with Wilson's score interval, which is also valid for few runs. */
  public static FailureRate of(int failures, int runs) {
    if (runs == 0) {
      return new FailureRate(0, 0, 0, 1);
    }
    double center = (failures + Z * Z / 2) / (runs + Z * Z);
    double radius =
        Z * Math.sqrt((double) failures * (runs - failures) / runs + Z * Z / 4) / (runs + Z * Z);
    return new FailureRate(
        failures, runs, roundToThousandths(center - radius), roundToThousandths(center + radius));
  }

  private static double roundToThousandths(double probability) {
    return Math.round(probability * 1000) / 1000.0;
  }

  /** Returns the rate of these runs together with those of {@code other}. */
  public FailureRate plus(FailureRate other) {
    return of(failures + other.failures, runs + other.runs);
  }

  /** Returns the fraction of the runs that failed, or 0 if there were none. */
  public double fraction() {
    return runs == 0 ? 0 : (double) failures / runs;
  }

  /**
   * Returns the probability that these runs get at least their number of failures by chance, if
   * they and {@code other} have the same failure rate. This is Fisher's exact test, one-sided.
   */
  public double pValueOfExceeding(FailureRate other) {
    int allFailures = failures + other.failures;
    double probability = 0;
    for (int k = failures; k <= Math.min(runs, allFailures); k++) {
      probability +=
          Math.exp(
              logBinomial(runs, k)
                  + logBinomial(other.runs, allFailures - k)
                  - logBinomial(runs + other.runs, allFailures));
    }
    return probability;
  }

  private static double logBinomial(int n, int k) {
    double sum = 0;
    for (int i = 1; i <= k; i++) {
      sum += Math.log((double) (n - k + i) / i);
    }
    return sum;
  }

  /** Formats the counts: {@code 3 of 10}. */
  public String formatCounts() {
    return failures + " of " + runs;
  }
}

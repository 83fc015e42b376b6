package dev.faultline.results.compare;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.faultline.results.compare.ComparedRun.Checked;
import dev.faultline.results.compare.RunStatistics.ConditionStatistics;
import dev.faultline.results.text.NumberText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import org.apache.commons.statistics.distribution.TDistribution;
import org.jspecify.annotations.Nullable;

/**
 * The factor by which one system was slower than a baseline, with its confidence interval. It is
 * estimated from paired rounds, in which both ran with the same seed and fault plan.
 *
 * <p>Each round contributes one sample, the ratio between the two systems, because rounds are
 * independent and the operations of one run are not. The factor is the geometric mean of the
 * ratios. The confidence interval comes from a t-test on their logarithms, so it is wide if there
 * are few rounds or they vary a lot.
 *
 * <p>Three rounds give a poor estimate of the variance, and could rarely prove even a tenfold
 * slowdown. The sample variance is therefore also pooled with a prior, {@link #PRIOR_VARIANCE},
 * which is weighted like {@link #PRIOR_ROUNDS} additional rounds (Smyth, <i>Linear models and
 * empirical Bayes methods</i>, 2004, section 4). The narrower of the two intervals is used.
 *
 * <p>Two more measures guard against false positives. First, several comparisons are made on the
 * same rounds, so the 5% significance level is divided among them, and each significant comparison
 * passes its share to the others (Holm, <i>A simple sequentially rejective multiple test
 * procedure</i>, 1979). Second, a few rounds may agree by luck for one function while the others
 * show that the machine was noisy, so no comparison's variance is taken to be lower than the
 * average of all.
 *
 * @param baseline the system that it is compared with
 * @param metric a function's name, for its median latency; or {@link #THROUGHPUT}
 * @param factor how many times slower the system was, below 1 if it was faster; null if there are
 *     no rounds
 * @param lowerBound the lower bound of the confidence interval; null with fewer than two rounds
 * @param upperBound the upper bound; null with fewer than two rounds
 */
public record Slowdown(
    String system,
    String baseline,
    @JsonProperty(value = "of", required = true) String metric,
    int rounds,
    @Nullable Double factor,
    @JsonProperty(value = "least", required = true) @Nullable Double lowerBound,
    @JsonProperty(value = "most", required = true) @Nullable Double upperBound) {

  /** The value of {@link #metric} for successful operations per second. */
  public static final String THROUGHPUT = "throughput";

  /** The smallest factor that is reported as a difference, however significant. */
  static final double MIN_REPORTED_FACTOR = 1.1;

  /**
   * The prior variance of the ratios' logarithms on a busy machine, which corresponds to a factor
   * of 1.6 in either direction. A server compared with itself on a loaded machine varied less.
   */
  private static final double PRIOR_VARIANCE = 0.25;

  private static final int PRIOR_ROUNDS = 4;

  /** If the smallest detectable factor exceeds this, the rounds are considered uninformative. */
  private static final double MAX_USEFUL_RESOLUTION = 10;

  private static final double SIGNIFICANCE = 0.05;

  /** The minimum number of successes for a round's measurement to be used. */
  private static final int MIN_SUCCESSES = 20;

  /**
   * One comparison to be tested, with its samples.
   *
   * @param ratios how many times slower the system was in each round; all are positive
   */
  record RatioSample(String system, String baseline, String metric, List<Double> ratios) {

    /**
     * Returns the factor, with a confidence interval at the level {@code 1 - significance}.
     *
     * @param minVariance a lower bound for the {@link #variance}
     */
    Slowdown estimate(double significance, double minVariance) {
      int rounds = ratios.size();
      if (rounds == 0) {
        return new Slowdown(system, baseline, metric, 0, null, null, null);
      }
      double mean = meanOfLogs(ratios);
      if (rounds == 1) {
        return new Slowdown(system, baseline, metric, 1, Math.exp(mean), null, null);
      }
      double sampleVariance = Math.max(variance(ratios), minVariance);
      int degrees = rounds - 1;
      double pooledVariance =
          (degrees * sampleVariance + PRIOR_ROUNDS * Math.max(PRIOR_VARIANCE, minVariance))
              / (degrees + PRIOR_ROUNDS);
      double halfWidth =
          Math.min(
              studentT(degrees, 1 - significance) * Math.sqrt(sampleVariance / rounds),
              studentT(degrees + PRIOR_ROUNDS, 1 - significance)
                  * Math.sqrt(pooledVariance / rounds));
      double lowerBound = Math.exp(mean - halfWidth);
      return new Slowdown(
          system, baseline, metric, rounds, Math.exp(mean), lowerBound, Math.exp(mean + halfWidth));
    }
  }

  /**
   * Returns the slowdown of each system relative to the first, for each function and for
   * throughput.
   *
   * @param runs the runs that are valid for comparing speed
   */
  static List<Slowdown> compare(Collection<String> systems, List<Checked> runs) {
    String baseline = systems.iterator().next();
    Set<String> functions = new LinkedHashSet<>();
    runs.forEach(run -> functions.addAll(run.statistics().functions().keySet()));
    List<RatioSample> samples = new ArrayList<>();
    for (String system : systems) {
      if (!system.equals(baseline)) {
        for (String f : functions) {
          List<Double> ratios = ratios(runs, system, baseline, run -> medianNanos(run, f));
          samples.add(new RatioSample(system, baseline, f, ratios));
        }
        List<Double> ratios = ratios(runs, system, baseline, Slowdown::nanosPerSuccess);
        samples.add(new RatioSample(system, baseline, THROUGHPUT, ratios));
      }
    }
    return estimate(samples);
  }

  /**
   * Returns the ratio of each system to the first, for each of the {@linkplain RunMetric figures}
   * of simulated runs.
   */
  static List<Slowdown> compareMetrics(Collection<String> systems, List<Checked> runs) {
    String baseline = systems.iterator().next();
    List<RatioSample> samples = new ArrayList<>();
    for (String system : systems) {
      for (RunMetric metric : RunMetric.values()) {
        List<Double> ratios =
            ratios(
                runs,
                system,
                baseline,
                run -> run.simulatorMetrics().getOrDefault(metric, Double.NaN));
        if (!system.equals(baseline) && !ratios.isEmpty()) {
          samples.add(new RatioSample(system, baseline, metric.toString(), ratios));
        }
      }
    }
    return estimate(samples);
  }

  /** Returns the slowdown of each sample, with confidence intervals adjusted by Holm's method. */
  static List<Slowdown> estimate(List<RatioSample> samples) {
    double variance =
        samples.stream()
            .map(RatioSample::ratios)
            .filter(ratios -> ratios.size() > 1)
            .mapToDouble(Slowdown::variance)
            .average()
            .orElse(0);
    Map<RatioSample, Slowdown> estimates = new HashMap<>();
    List<RatioSample> remaining = samples;
    for (int previousSize = 0; remaining.size() != previousSize; ) {
      previousSize = remaining.size();
      double alpha = SIGNIFICANCE / previousSize;
      remaining.forEach(sample -> estimates.put(sample, sample.estimate(alpha, variance)));
      remaining =
          remaining.stream()
              .filter(sample -> !Objects.requireNonNull(estimates.get(sample)).significant())
              .toList();
    }
    return samples.stream().map(estimates::get).toList();
  }

  /**
   * Returns the ratio of the time of {@code system} to the baseline's, for each round in which both
   * were measured.
   */
  private static List<Double> ratios(
      List<Checked> runs, String system, String baseline, ToDoubleFunction<Checked> time) {
    return runs.stream()
        .filter(run -> run.system().equals(system))
        .flatMap(run ->
            runs.stream()
                .filter(other -> other.system().equals(baseline) && other.round() == run.round())
                .map(other -> time.applyAsDouble(run) / time.applyAsDouble(other)))
        .filter(Double::isFinite)
        .toList();
  }

  /**
   * Returns the median latency of {@code f}, or NaN if the run has too few successes or the median
   * is 0.
   */
  private static double medianNanos(Checked run, String f) {
    var conditions = run.statistics().functions().getOrDefault(f, new LinkedHashMap<>());
    ConditionStatistics mainPhase = conditions.get(SystemStatistics.MAIN_PHASE);
    Latencies.Quantiles quantiles = mainPhase == null ? null : mainPhase.latencies().raw();
    return quantiles == null || quantiles.count() < MIN_SUCCESSES || quantiles.p50Nanos() == 0
        ? Double.NaN
        : quantiles.p50Nanos();
  }

  private static double nanosPerSuccess(Checked run) {
    ConditionStatistics mainPhase = run.statistics().conditions().get(SystemStatistics.MAIN_PHASE);
    return mainPhase == null || mainPhase.okCompleted() < MIN_SUCCESSES
        ? Double.NaN
        : (double) mainPhase.nanos() / mainPhase.okCompleted();
  }

  private static double meanOfLogs(List<Double> ratios) {
    return ratios.stream().mapToDouble(Math::log).average().orElse(0);
  }

  /** Returns the variance of the logarithms of {@code ratios}, of which there are at least two. */
  static double variance(List<Double> ratios) {
    double mean = meanOfLogs(ratios);
    return ratios.stream().mapToDouble(ratio -> Math.pow(Math.log(ratio) - mean, 2)).sum()
        / (ratios.size() - 1);
  }

  /** Reports whether the difference is statistically significant, however small it is. */
  boolean significant() {
    return lowerBound != null && upperBound != null && (lowerBound > 1 || upperBound < 1);
  }

  /** Reports whether the system was significantly slower, by a factor of at least 1.1. */
  public boolean wasSlower() {
    return factor != null && lowerBound != null && lowerBound > 1 && factor >= MIN_REPORTED_FACTOR;
  }

  /** Reports whether the system was significantly faster, by a factor of at least 1.1. */
  public boolean wasFaster() {
    return factor != null
        && upperBound != null
        && upperBound < 1
        && 1 / factor >= MIN_REPORTED_FACTOR;
  }

  /**
   * Estimates how many rounds are needed for the confidence interval to exclude {@code bound}. The
   * estimate is at least one more than the current number, up to a limit of 1,000.
   */
  int roundsToExclude(double bound) {
    if (factor == null || upperBound == null || factor == bound) {
      return rounds + 1;
    }
    double widthRatio = Math.log(upperBound / factor) / Math.abs(Math.log(factor / bound));
    return (int) Math.min(1_000, Math.max(rounds + 1, Math.ceil(rounds * widthRatio * widthRatio)));
  }

  /** Returns the smallest difference that these rounds could have detected, as a factor above 1. */
  double resolution() {
    return lowerBound == null || upperBound == null
        ? Double.POSITIVE_INFINITY
        : Math.max(MIN_REPORTED_FACTOR, Math.sqrt(upperBound / lowerBound));
  }

  /** Reports whether the rounds were too few or too noisy to be informative. */
  boolean uninformative() {
    return resolution() > MAX_USEFUL_RESOLUTION;
  }

  /**
   * Like {@link #toString}, but says in which direction the speed differs: {@code 3.3× faster
   * (2.5–4.1)}.
   */
  String describeSpeed() {
    return factor != null && factor < 1
        ? format(
            1 / factor,
            "× faster",
            upperBound == null ? null : 1 / upperBound,
            lowerBound == null ? null : 1 / lowerBound)
        : format(factor, "× slower", lowerBound, upperBound);
  }

  /** Returns the factor and its confidence interval: {@code 4.0 (3.1–5.2)}. */
  @Override
  public String toString() {
    return format(factor, "", lowerBound, upperBound);
  }

  private String format(
      @Nullable Double ratio, String unit, @Nullable Double low, @Nullable Double high) {
    if (ratio == null) {
      return "–";
    }
    String interval =
        low == null || high == null
            ? "one round"
            : uninformative() ? "too few rounds" : formatFactor(low) + "–" + formatFactor(high);
    String number = formatFactor(ratio);
    return (number.equals(formatFactor(1)) && !unit.isEmpty() ? "same" : number + unit)
        + " ("
        + interval
        + ")";
  }

  private static String formatFactor(double factor) {
    return factor < 0.1 ? String.format(Locale.ROOT, "%.2f", factor) : NumberText.rounded(factor);
  }

  /**
   * Returns the two-sided critical value of Student's t-distribution: the {@code t} for which a
   * value lies between {@code -t} and {@code t} with the given {@code probability}.
   */
  static double studentT(int degrees, double probability) {
    return TDistribution.of(degrees).inverseSurvivalProbability((1 - probability) / 2);
  }
}

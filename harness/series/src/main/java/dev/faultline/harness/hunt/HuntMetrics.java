package dev.faultline.harness.hunt;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.faultline.results.compare.RunMetric;
import dev.faultline.results.text.ScreenText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Histograms of the performance metrics ({@link RunMetric}) of a hunt's runs. Not thread-safe.
 *
 * <p>Two hunts draw their runs from the same distribution, so their metrics differ only by chance
 * unless the system has changed. A rank test detects such a change. It counts how often a run of
 * one hunt has a greater value than a run of the other, and assumes nothing about the distribution.
 */
public final class HuntMetrics {

  /** The logarithmic bucket width. Values within 2% of each other count as equal. */
  private static final double LOG_BUCKET_WIDTH = Math.log(1.02);

  /** The minimum number of runs in each hunt for a comparison. */
  private static final long MIN_RUNS = 20;

  /**
   * The significance threshold of the rank test, in standard deviations. Across all metrics, about
   * one hunt in 6,000 exceeds it by chance.
   */
  private static final double MIN_Z_SCORE = 4;

  /** The minimum ratio worth reporting, however significant a smaller one may be. */
  private static final double MIN_REPORTED_RATIO = 1.05;

  /**
   * For each metric, the number of runs per bucket. A bucket stands for the value {@code
   * exp(LOG_BUCKET_WIDTH * number)}.
   */
  private final SortedMap<RunMetric, SortedMap<Integer, Long>> histograms = new TreeMap<>();

  HuntMetrics() {}

  /**
   * Deserializes the output of {@link #stored}. Unknown metrics from later versions are ignored.
   */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  static HuntMetrics of(Map<String, Map<Integer, Long>> stored) {
    HuntMetrics metrics = new HuntMetrics();
    for (RunMetric metric : RunMetric.values()) {
      Map<Integer, Long> values = stored.get(metric.toString());
      if (values != null) {
        metrics.histograms.put(metric, new TreeMap<>(values));
      }
    }
    return metrics;
  }

  @JsonValue
  SequencedMap<String, SortedMap<Integer, Long>> stored() {
    SequencedMap<String, SortedMap<Integer, Long>> stored = new LinkedHashMap<>();
    histograms.forEach((metric, values) -> stored.put(metric.toString(), values));
    return Collections.unmodifiableSequencedMap(stored);
  }

  /** Adds the metrics of one run. */
  void add(Map<RunMetric, Double> run) {
    run.forEach((metric, value) ->
        getOrCreateHistogram(metric)
            .merge((int) Math.round(Math.log(value) / LOG_BUCKET_WIDTH), 1L, Long::sum));
  }

  /** Adds the runs of another shard of the same hunt. */
  void add(HuntMetrics other) {
    other.histograms.forEach((metric, values) ->
        values.forEach(
            (value, count) -> getOrCreateHistogram(metric).merge(value, count, Long::sum)));
  }

  private SortedMap<Integer, Long> getOrCreateHistogram(RunMetric metric) {
    return histograms.computeIfAbsent(metric, _ -> new TreeMap<>());
  }

  /** Returns whether there are enough runs to serve as the baseline for another hunt. */
  boolean hasEnoughRuns() {
    return histograms.values().stream().anyMatch(values -> totalRuns(values) >= MIN_RUNS);
  }

  /**
   * Returns a sentence for each metric that is significantly higher than in a {@code baseline} hunt
   * with the same options.
   */
  public List<String> regressionsSince(HuntMetrics baseline) {
    List<String> sentences = new ArrayList<>();
    histograms.forEach((metric, current) -> {
      SortedMap<Integer, Long> before = baseline.getOrCreateHistogram(metric);
      if (Math.min(totalRuns(current), totalRuns(before)) >= MIN_RUNS
          && zScore(current, before) >= MIN_Z_SCORE) {
        double factor = mean(current) / mean(before);
        if (factor >= MIN_REPORTED_RATIO) {
          sentences.add(
              "%s took %s, up from %s in the previous hunt"
                  .formatted(
                      metric.subject(), metric.format(mean(current)), metric.format(mean(before))));
        }
      }
    });
    return sentences;
  }

  /** Returns a summary of the metrics of a typical run; empty if no run reported any. */
  public Optional<String> summary() {
    SequencedMap<String, List<String>> valuesBySubject = new LinkedHashMap<>();
    histograms.forEach((metric, values) ->
        valuesBySubject
            .computeIfAbsent(metric.subject(), _ -> new ArrayList<>())
            .add(metric.format(mean(values))));
    List<String> parts = new ArrayList<>();
    valuesBySubject.forEach(
        (subject, texts) -> parts.add(subject + " took " + ScreenText.joinWithAnd(texts)));
    return parts.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", parts));
  }

  private static long totalRuns(SortedMap<Integer, Long> runsByBucket) {
    return runsByBucket.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the geometric mean, which is robust against a few outliers. */
  private static double mean(SortedMap<Integer, Long> runsByBucket) {
    double sum = 0;
    for (Map.Entry<Integer, Long> value : runsByBucket.entrySet()) {
      sum += (double) value.getKey() * value.getValue();
    }
    return Math.exp(LOG_BUCKET_WIDTH * sum / totalRuns(runsByBucket));
  }

  /**
   * Returns the z-score of the Mann-Whitney U test, corrected for ties. It is positive if {@code
   * sample} ranks higher than {@code baseline}.
   */
  private static double zScore(SortedMap<Integer, Long> sample, SortedMap<Integer, Long> baseline) {
    double totalCount = (double) totalRuns(sample) + totalRuns(baseline);
    double uStatistic = 0; // The U statistic: pairs in which some is greater; ties count half.
    double ties = 0;
    double below = 0;
    TreeSet<Integer> values = new TreeSet<>(sample.keySet());
    values.addAll(baseline.keySet());
    for (Integer value : values) {
      double sampleCount = sample.getOrDefault(value, 0L);
      double baselineCount = baseline.getOrDefault(value, 0L);
      uStatistic += sampleCount * (below + baselineCount / 2);
      below += baselineCount;
      ties += Math.pow(sampleCount + baselineCount, 3) - (sampleCount + baselineCount);
    }
    double pairs = (double) totalRuns(sample) * totalRuns(baseline);
    double variance = pairs / 12 * (totalCount + 1 - ties / (totalCount * (totalCount - 1)));
    return variance > 0 ? (uStatistic - pairs / 2) / Math.sqrt(variance) : 0;
  }
}

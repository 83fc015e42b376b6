package dev.faultline.harness.hunt;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.faultline.results.compare.RunFigure;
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
 * Histograms of the performance metrics ({@linkplain RunFigure figures}) of a hunt's runs. Not
 * thread-safe.
 *
 * <p>Two hunts draw their runs from the same distribution, so their metrics differ only by chance
 * unless the system has changed. A rank test detects such a change. It counts how often a run of
 * one hunt has a greater value than a run of the other, and assumes nothing about the distribution.
 */
public final class HuntFigures {

  /** The logarithmic bucket width. Values within 2% of each other count as equal. */
  private static final double STEP = Math.log(1.02);

  /** The minimum number of runs in each hunt for a comparison. */
  private static final long MIN_RUNS = 20;

  /**
   * The significance threshold of the rank test, in standard deviations. Across all metrics, about
   * one hunt in 6,000 exceeds it by chance.
   */
  private static final double BEYOND_CHANCE = 4;

  /** The minimum ratio worth reporting, however significant a smaller one may be. */
  private static final double MIN_REPORTED_RATIO = 1.05;

  /**
   * For each metric, the number of runs per bucket. A bucket stands for the value {@code exp(STEP *
   * number)}.
   */
  private final SortedMap<RunFigure, SortedMap<Integer, Long>> runs = new TreeMap<>();

  HuntFigures() {}

  /**
   * Deserializes the output of {@link #stored}. Unknown metrics from later versions are ignored.
   */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  static HuntFigures of(Map<String, Map<Integer, Long>> stored) {
    HuntFigures figures = new HuntFigures();
    for (RunFigure figure : RunFigure.values()) {
      Map<Integer, Long> values = stored.get(figure.toString());
      if (values != null) {
        figures.runs.put(figure, new TreeMap<>(values));
      }
    }
    return figures;
  }

  @JsonValue
  SequencedMap<String, SortedMap<Integer, Long>> stored() {
    SequencedMap<String, SortedMap<Integer, Long>> stored = new LinkedHashMap<>();
    runs.forEach((figure, values) -> stored.put(figure.toString(), values));
    return Collections.unmodifiableSequencedMap(stored);
  }

  /** Adds the metrics of one run. */
  void add(Map<RunFigure, Double> run) {
    run.forEach((figure, value) ->
        values(figure).merge((int) Math.round(Math.log(value) / STEP), 1L, Long::sum));
  }

  /** Adds the runs of another shard of the same hunt. */
  void add(HuntFigures other) {
    other.runs.forEach((figure, values) ->
        values.forEach((value, count) -> values(figure).merge(value, count, Long::sum)));
  }

  private SortedMap<Integer, Long> values(RunFigure figure) {
    return runs.computeIfAbsent(figure, unused -> new TreeMap<>());
  }

  /** Returns whether there are enough runs to serve as the baseline for another hunt. */
  boolean hasEnoughRuns() {
    return runs.values().stream().anyMatch(values -> count(values) >= MIN_RUNS);
  }

  /**
   * Returns a sentence for each metric that is significantly higher than in an {@code earlier} hunt
   * with the same options.
   */
  public List<String> moreThan(HuntFigures earlier) {
    List<String> sentences = new ArrayList<>();
    runs.forEach((figure, now) -> {
      SortedMap<Integer, Long> before = earlier.values(figure);
      if (Math.min(count(now), count(before)) >= MIN_RUNS
          && deviations(now, before) >= BEYOND_CHANCE) {
        double factor = mean(now) / mean(before);
        if (factor >= MIN_REPORTED_RATIO) {
          sentences.add(
              "%s took %s, up from %s in the previous hunt"
                  .formatted(
                      figure.subject(), figure.words(mean(now)), figure.words(mean(before))));
        }
      }
    });
    return sentences;
  }

  /** Returns a summary of the metrics of a typical run; empty if no run reported any. */
  public Optional<String> summary() {
    SequencedMap<String, List<String>> taken = new LinkedHashMap<>();
    runs.forEach((figure, values) ->
        taken
            .computeIfAbsent(figure.subject(), unused -> new ArrayList<>())
            .add(figure.words(mean(values))));
    List<String> parts = new ArrayList<>();
    taken.forEach((subject, words) -> parts.add(subject + " took " + ScreenText.listed(words)));
    return parts.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", parts));
  }

  private static long count(SortedMap<Integer, Long> values) {
    return values.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the geometric mean, which is robust against a few outliers. */
  private static double mean(SortedMap<Integer, Long> values) {
    double sum = 0;
    for (Map.Entry<Integer, Long> value : values.entrySet()) {
      sum += (double) value.getKey() * value.getValue();
    }
    return Math.exp(STEP * sum / count(values));
  }

  /**
   * Returns the z-score of the Mann-Whitney U test, corrected for ties. It is positive if {@code
   * some} ranks higher than {@code others}.
   */
  private static double deviations(SortedMap<Integer, Long> some, SortedMap<Integer, Long> others) {
    double all = (double) count(some) + count(others);
    double greater = 0; // The U statistic: pairs in which some is greater; ties count half.
    double ties = 0;
    double below = 0;
    TreeSet<Integer> values = new TreeSet<>(some.keySet());
    values.addAll(others.keySet());
    for (Integer value : values) {
      double here = some.getOrDefault(value, 0L);
      double there = others.getOrDefault(value, 0L);
      greater += here * (below + there / 2);
      below += there;
      ties += Math.pow(here + there, 3) - (here + there);
    }
    double pairs = (double) count(some) * count(others);
    double variance = pairs / 12 * (all + 1 - ties / (all * (all - 1)));
    return variance > 0 ? (greater - pairs / 2) / Math.sqrt(variance) : 0;
  }
}

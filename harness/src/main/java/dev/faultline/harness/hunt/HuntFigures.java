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
 * The {@linkplain RunFigure figures} of a hunt's runs: how many runs had about which value. Not
 * thread-safe.
 *
 * <p>Runs of two hunts are drawn alike, so that they differ by chance alone unless the system does.
 * A rank test tells: it asks how often a run of one hunt has a greater value than a run of the
 * other, and needs to know nothing of how values are spread.
 */
public final class HuntFigures {

  /** Values within one in fifty of each other count as the same. */
  private static final double STEP = Math.log(1.02);

  /** With fewer runs in either hunt nothing is said. */
  private static final long FEWEST_RUNS = 20;

  /**
   * How many standard deviations the ranks have to be away from what chance has them at. It goes
   * further in one hunt of 6,000 that is asked for all figures.
   */
  private static final double BEYOND_CHANCE = 4;

  /** A smaller difference is not worth a word, however certain it is. */
  private static final double WORTH_TELLING = 1.05;

  /** By figure, how many runs had a value of {@code exp(STEP * number)}. */
  private final SortedMap<RunFigure, SortedMap<Integer, Long>> runs = new TreeMap<>();

  HuntFigures() {}

  /** Reads what {@link #stored} returns; figures of a later release are passed over. */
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

  /** Adds a run. */
  void add(Map<RunFigure, Double> run) {
    run.forEach((figure, value) ->
        values(figure).merge((int) Math.round(Math.log(value) / STEP), 1L, Long::sum));
  }

  /** Adds the runs of another part of the same hunt. */
  void add(HuntFigures other) {
    other.runs.forEach((figure, values) ->
        values.forEach((value, count) -> values(figure).merge(value, count, Long::sum)));
  }

  private SortedMap<Integer, Long> values(RunFigure figure) {
    return runs.computeIfAbsent(figure, unused -> new TreeMap<>());
  }

  /** Tells whether there are enough runs for another hunt to be compared with. */
  boolean tell() {
    return runs.values().stream().anyMatch(values -> count(values) >= FEWEST_RUNS);
  }

  /**
   * Returns, in sentences, what has become slower or more than in an {@code earlier} hunt of the
   * same kind, where chance is no explanation.
   */
  public List<String> moreThan(HuntFigures earlier) {
    List<String> sentences = new ArrayList<>();
    runs.forEach((figure, now) -> {
      SortedMap<Integer, Long> before = earlier.values(figure);
      if (Math.min(count(now), count(before)) >= FEWEST_RUNS
          && deviations(now, before) >= BEYOND_CHANCE) {
        double factor = mean(now) / mean(before);
        if (factor >= WORTH_TELLING) {
          sentences.add(
              "%s took %s, up from %s in the previous hunt"
                  .formatted(
                      figure.subject(), figure.words(mean(now)), figure.words(mean(before))));
        }
      }
    });
    return sentences;
  }

  /** Returns what things took in a typical run; empty if no run has told. */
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

  /** Returns the geometric mean, to which a few extreme runs matter little. */
  private static double mean(SortedMap<Integer, Long> values) {
    double sum = 0;
    for (Map.Entry<Integer, Long> value : values.entrySet()) {
      sum += (double) value.getKey() * value.getValue();
    }
    return Math.exp(STEP * sum / count(values));
  }

  /**
   * Returns by how many standard deviations {@code some} values rank higher than {@code others}
   * than if all were drawn alike: the test of Mann and Whitney, corrected for ties.
   */
  private static double deviations(SortedMap<Integer, Long> some, SortedMap<Integer, Long> others) {
    double all = (double) count(some) + count(others);
    double greater = 0; // How many pairs there are with the greater value in some; ties are half.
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

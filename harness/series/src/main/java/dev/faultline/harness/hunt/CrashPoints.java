package dev.faultline.harness.hunt;

import static com.google.common.collect.ImmutableSet.toImmutableSet;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.OptBoolean;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.harness.simulation.sites.SiteReach;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.plan.FailpointText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The crash points that a hunt's runs have passed, and how often each has been tried. For each it
 * keeps one run that passed it, because a rare point may need that run's options, such as a
 * maintenance operation. Not thread-safe.
 */
public final class CrashPoints {

  /**
   * What is known of one point.
   *
   * @param tries how often a failpoint has acted at it
   * @param misses how many runs were aimed at it in vain since then
   * @param example the number of a run that passed it
   * @param call at which of the suitable calls the most can be lost
   * @param isOrdinary whether the example passed it outside the recovery from a crash
   * @param cause the crash point after which the example first passed it; empty if there is none
   */
  record Entry(int tries, int misses, long example, int call, boolean isOrdinary, String cause) {
    private Entry withCounts(int newTries, int newMisses) {
      return new Entry(newTries, newMisses, example, call, isOrdinary, cause);
    }
  }

  /**
   * A run that is the example of some point.
   *
   * @param calm see {@link CrashSurvey#isCalm}
   * @param cost see {@link HuntedRun#cost}
   */
  record Example(
      boolean valid, boolean calm, LinkedHashMap<ScenarioKey<?>, String> options, long cost) {

    String seed() {
      return options.getOrDefault(Scenario.SEED, "");
    }

    /** A run with a finding would show it again, and other faults obscure the cause of one. */
    private boolean isBetterThan(Example other) {
      int score = (valid ? 1 : 0) + (calm ? 2 : 0);
      int otherScore = (other.valid ? 1 : 0) + (other.calm ? 2 : 0);
      return score > otherScore || (score == otherScore && 2 * cost < other.cost);
    }
  }

  /** A run with more failpoints would make ever longer ones if it became an example. */
  private static final int MAX_EXAMPLE_FAILPOINTS = 2 * CrashPointSearch.MAX_POINTS_PER_RUN;

  private static final int MAX_REMEMBERED_POINTS = 10_000;

  /** By the {@linkplain CrashPoint#toString text} of the point. */
  @JsonProperty private final SortedMap<String, Entry> points;

  @JsonProperty private final SortedMap<Long, Example> examples;

  /** In how many earlier hunts of the series each point that they passed was tried. */
  @JsonProperty(isRequired = OptBoolean.FALSE)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  Map<String, Integer> earlierHunts = Map.of();

  /** Creates the list of a hunt without runs. */
  public CrashPoints() {
    this(Map.of(), Map.of());
  }

  @JsonCreator
  CrashPoints(
      @JsonProperty("points") Map<String, Entry> points,
      @JsonProperty("examples") Map<Long, Example> examples) {
    this.points = new TreeMap<>(points);
    this.examples = new TreeMap<>(examples);
    this.points.values().removeIf(point -> !examples.containsKey(point.example));
  }

  /**
   * Adds a run. Regression runs and branches are left out, because they cannot be examples.
   *
   * @param isAllowed selects the points that the system should tolerate
   */
  void add(HuntedRun run, Predicate<CrashPoint> isAllowed) {
    if (!run.isIndependent()) {
      return;
    }
    List<FailpointText> failpoints = failpointsOf(run);
    Example example =
        new Example(
            run.run().foundNothing(),
            CrashSurvey.isCalm(GivenOptions.ofOptions(run.generatedOptions())),
            new LinkedHashMap<>(run.generatedOptions()),
            run.cost());
    examples.put(run.number(), example);
    List<Hit> hits = hitsOf(run, failpoints);
    Map<String, String> causes = new HashMap<>();
    hits.forEach(hit -> causes.put(hit.id, hit.point.withoutPowerLossAfterwards().toString()));
    Set<String> passed = new HashSet<>();
    for (SiteCount count :
        failpoints.size() > MAX_EXAMPLE_FAILPOINTS ? List.<SiteCount>of() : run.run().sites()) {
      for (SiteReach reach : count.reaches()) {
        String cause = causes.getOrDefault(reach.precedingFault(), "");
        Entry seen = new Entry(0, 0, run.number(), reach.streak(), reach.isOrdinary(), cause);
        for (CrashPoint point : CrashPoint.at(count.site().name(), reach)) {
          if (isAllowed.test(point)) {
            passed.add(point.toString());
            points.merge(point.toString(), seen, this::merge);
          }
        }
      }
    }
    countTries(run.number(), failpoints, example, hits, passed);
    dropUnusedExamples();
  }

  private void countTries(
      long number,
      List<FailpointText> failpoints,
      Example example,
      List<Hit> hits,
      Set<String> passed) {
    Set<String> missed = new LinkedHashSet<>();
    for (FailpointText each : failpoints) {
      missed.add(CrashPoint.of(each.failpoint(), each.failpoint().site()).toString());
    }
    boolean triedNewPoint = false;
    for (Hit hit : hits) {
      String text = hit.point.toString();
      Entry point = points.getOrDefault(text, new Entry(0, 0, number, 1, true, ""));
      points.put(text, point.withCounts(point.tries + 1, 0));
      triedNewPoint |= point.tries == 0;
      missed.remove(text);
    }
    for (String text : missed) {
      Entry point = points.get(text);
      if (point == null || !example(point).seed().equals(example.seed())) {
        continue;
      }
      // A new point may have ended the run, diverted it from its example, or had its turn then.
      boolean mayBeDisplaced =
          !example.valid || !example.calm || passed.contains(text) || missed.contains(point.cause);
      if (!triedNewPoint || !mayBeDisplaced) {
        points.put(text, point.withCounts(point.tries, point.misses + 1));
      }
    }
  }

  /** Adds the list of another shard of the same hunt. */
  void add(CrashPoints other) {
    examples.putAll(other.examples);
    earlierHunts = other.earlierHunts;
    other.points.forEach((text, point) -> points.merge(text, point, this::merge));
    dropUnusedExamples();
  }

  /** Once a point has been tried, the latest example gives its next try other circumstances. */
  private Entry merge(Entry known, Entry added) {
    boolean replaces =
        added.isOrdinary == known.isOrdinary
            ? example(added).isBetterThan(example(known))
                || (known.tries > 0 && example(added).valid)
                || (added.call > known.call && !example(known).isBetterThan(example(added)))
            : added.isOrdinary;
    return (replaces ? added : known)
        .withCounts(known.tries + added.tries, Math.max(known.misses, added.misses));
  }

  private void dropUnusedExamples() {
    Set<Long> used = points.values().stream().map(Entry::example).collect(toImmutableSet());
    examples.keySet().retainAll(used);
  }

  /**
   * A crash point at which a failpoint has acted.
   *
   * @param id the id of its step in the plan
   * @param failpoint as the run's options have it
   * @param event when it acted, as an index into the history
   */
  record Hit(String id, CrashPoint point, FailpointText failpoint, int event) {}

  /** Returns the crash points that {@code run} has tried, in order. */
  static List<Hit> hitsOf(HuntedRun run) {
    return hitsOf(run, failpointsOf(run));
  }

  private static List<Hit> hitsOf(HuntedRun run, List<FailpointText> failpoints) {
    List<Hit> hits = new ArrayList<>();
    for (FaultWindow window : FaultWindows.of(run.run().history()).windows()) {
      for (int i = 0; i < failpoints.size(); i++) {
        FailpointText text = failpoints.get(i);
        if (window.effect() == FaultWindow.Effect.EFFECTIVE
            && window.id().equals(FailpointText.stepId(i))
            && text.failpoint().check().isPresent()) {
          SitePattern site = SitePattern.parse(window.attributes().site());
          hits.add(
              new Hit(
                  window.id(), CrashPoint.of(text.failpoint(), site), text, window.startEvent()));
        }
      }
    }
    return hits;
  }

  private static List<FailpointText> failpointsOf(HuntedRun run) {
    return GivenOptions.ofOptions(run.generatedOptions()).value(FaultSettings.FAILPOINT);
  }

  /**
   * Returns {@link #earlierHunts} for the next hunt. If they are too many, those not passed now are
   * dropped.
   */
  Map<String, Integer> huntsByPoint() {
    Map<String, Integer> all = new TreeMap<>(earlierHunts);
    points.forEach((text, point) -> all.merge(text, Math.min(1, point.tries), Integer::sum));
    if (all.size() > MAX_REMEMBERED_POINTS) {
      all.keySet().retainAll(points.keySet());
    }
    return all;
  }

  /** Returns the points by their text. */
  SortedMap<String, Entry> points() {
    return Collections.unmodifiableSortedMap(points);
  }

  Example example(Entry point) {
    return Objects.requireNonNull(examples.get(point.example));
  }
}

package dev.faultline.harness.hunt;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.OptBoolean;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import dev.faultline.checkers.faults.FaultAttributes;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.simulation.sites.CallSite;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.fault.StandardFault;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The call sites that a hunt's runs have reached, and the failpoints that have hit them. For each
 * site it keeps one run that reached it, because a rare site may need that run's options, such as a
 * maintenance operation. Not thread-safe.
 */
public final class SiteCoverage {

  /**
   * The statistics of one site.
   *
   * @param runs how many runs reached it
   * @param calls its calls in all runs
   * @param hits the action and timing of each kind of failpoint that has hit it, as in {@code crash
   *     after}
   * @param attempts how many failpoints have been aimed at it
   * @param example the number of a run that reached it
   * @param exampleCalls the most calls that one node made in that run
   */
  record Site(
      long runs, long calls, List<String> hits, long attempts, long example, long exampleCalls) {

    /** Returns the sum of both, with the example of {@code this}. */
    private Site merge(Site other) {
      return new Site(
          runs + other.runs,
          calls + other.calls,
          Stream.concat(hits.stream(), other.hits.stream()).distinct().sorted().toList(),
          attempts + other.attempts,
          example,
          exampleCalls);
    }
  }

  /**
   * A run that is the example of some site.
   *
   * @param cost see {@link HuntedRun#cost}; null in the hunts of earlier releases
   */
  record Example(
      boolean valid,
      LinkedHashMap<ScenarioKey<?>, String> options,
      @JsonProperty(value = "cost", isRequired = OptBoolean.FALSE) @Nullable Long cost) {

    /** Returns a weight that gives examples equal shares of time, rather than of runs. */
    double cheapness() {
      return 1.0 / (FIXED_COST + (cost == null ? 0 : cost));
    }

    /** A run that has a finding would show it again, and an earlier failpoint adds noise. */
    private int suitabilityScore() {
      return (valid ? 2 : 0) + (options.containsKey(FaultSettings.FAILPOINT) ? 0 : 1);
    }
  }

  /** About what it costs to start and stop a cluster. */
  private static final int FIXED_COST = 500;

  /** A short random name can appear in two runs by chance. */
  private static final int MAX_RUNS_OF_RANDOM_NAME = 2;

  @JsonProperty private final SortedMap<String, Site> sites;
  @JsonProperty private final SortedMap<Long, Example> examples;

  /** Creates the coverage of a hunt without runs. */
  public SiteCoverage() {
    this(Map.of(), Map.of());
  }

  @JsonCreator
  SiteCoverage(
      @JsonProperty("sites") Map<String, Site> sites,
      @JsonProperty("examples") Map<Long, Example> examples) {
    this.sites = new TreeMap<>(sites);
    this.examples = new TreeMap<>(examples);
    this.sites.values().removeIf(site -> !examples.containsKey(site.example));
  }

  /** Adds a run. Regression runs and branches are left out, because they cannot be examples. */
  void add(HuntedRun run) {
    if (!run.isIndependent() || run.run().sites().isEmpty()) {
      return;
    }
    Example example =
        new Example(
            run.run().foundNothing(), new LinkedHashMap<>(run.generatedOptions()), run.cost());
    examples.put(run.number(), example);
    for (SiteCount count : run.run().sites()) {
      if (count.site().name().call().isInstruction()) {
        continue; // These are counted only while a failpoint waits for one.
      }
      long maxCalls = Collections.max(count.calls().values());
      merge(
          count.site().name().toString(),
          new Site(1, count.total(), List.of(), 0, run.number(), maxCalls));
    }
    for (FaultWindow window : FaultWindows.of(run.run().history()).windows()) {
      if (window.fault().equals(StandardFault.FAILPOINT.label())) {
        addFailpoint(window, run.generatedOptions().getOrDefault(FaultSettings.FAILPOINT, ""));
      }
    }
    dropUnusedExamples();
  }

  /**
   * A failpoint for any rename or sync is no attempt, because it would keep other actions away from
   * the site it hits.
   *
   * @param failpointOption the run's {@code --failpoint} option
   */
  private void addFailpoint(FaultWindow window, String failpointOption) {
    FaultAttributes failpoint = window.attributes();
    List<String> hits =
        window.effect() == FaultWindow.Effect.EFFECTIVE
            ? List.of(failpoint.variant() + " " + failpoint.timing())
            : List.of();
    sites.computeIfPresent(
        failpoint.site(),
        (name, site) ->
            site.merge(new Site(0, 0, hits, failpointOption.contains(name) ? 1 : 0, 0, 0)));
  }

  /** Adds the sites of another shard of the same hunt. */
  void add(SiteCoverage other) {
    examples.putAll(other.examples);
    other.sites.forEach(this::merge);
    dropUnusedExamples();
  }

  /** Keeps the better example, and the later of two equally good ones. */
  private void merge(String siteName, Site added) {
    sites.merge(
        siteName,
        added,
        (known, unused) ->
            example(added).suitabilityScore() >= example(known).suitabilityScore()
                ? added.merge(known)
                : known.merge(added));
  }

  private void dropUnusedExamples() {
    examples.keySet().retainAll(sites.values().stream().map(Site::example).toList());
  }

  /**
   * Returns the sites by name, without those that differ from another only in a random file name.
   *
   * <p>A site's name has {@code N} for a random suffix only if that contains a digit, and a third
   * of the suffixes from mkstemp(3) do not. Each would look like a new, rare site and attract
   * failpoints. Their spelling cannot distinguish them from words, but they hardly ever recur.
   */
  SortedMap<String, Site> sites() {
    SortedMap<String, Site> distinct = new TreeMap<>(sites);
    ListMultimap<String, SitePattern> byStack =
        Multimaps.index(
            sites.keySet().stream().map(SitePattern::parse).toList(), SitePattern::hash);
    for (SitePattern general : byStack.values()) {
      Predicate<String> isRandom = CallSite.randomVariantsOf(general.target()).orElse(null);
      if (isRandom == null) {
        continue;
      }
      for (SitePattern other : byStack.get(general.hash())) {
        if (other.call() == general.call() && isRandom.test(other.target())) {
          distinct.computeIfPresent(
              other.toString(),
              (unused, site) -> site.runs > MAX_RUNS_OF_RANDOM_NAME ? site : null);
        }
      }
    }
    return distinct;
  }

  Example example(Site site) {
    return Objects.requireNonNull(examples.get(site.example));
  }

  boolean isEmpty() {
    return sites.isEmpty();
  }

  /** Returns the number of sites that runs have reached. */
  public int reachedCount() {
    return sites().size();
  }

  /** Returns the names of the sites that no failpoint has hit, the rarest first. */
  public List<String> notHit() {
    return sites().entrySet().stream()
        .filter(site -> site.getValue().hits.isEmpty())
        .sorted(Comparator.comparingLong(site -> site.getValue().calls))
        .map(Map.Entry::getKey)
        .toList();
  }
}

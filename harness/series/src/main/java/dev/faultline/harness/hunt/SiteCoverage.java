package dev.faultline.harness.hunt;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.OptBoolean;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import dev.faultline.checkers.faults.FaultAttributes;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.harness.simulation.sites.CallSite;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.nemeses.SitePattern;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The call sites that a hunt's runs have reached, the failpoints that have hit them, and their
 * crash points. Not thread-safe.
 */
@JsonIgnoreProperties("examples") // Earlier releases aimed at sites rather than at crash points.
public final class SiteCoverage {

  /**
   * The statistics of one site.
   *
   * @param runs how many runs reached it
   * @param calls its calls in all runs
   * @param hits the action and timing of each kind of failpoint that has hit it, as in {@code crash
   *     after}
   */
  @JsonIgnoreProperties({"attempts", "example", "exampleCalls"})
  record Site(long runs, long calls, List<String> hits) {

    private Site merge(Site other) {
      return new Site(
          runs + other.runs,
          calls + other.calls,
          Stream.concat(hits.stream(), other.hits.stream()).distinct().sorted().toList());
    }
  }

  /** A short random name can appear in two runs by chance. */
  private static final int MAX_RUNS_OF_RANDOM_NAME = 2;

  private static final int MAX_RARE_CALLS_PER_RUN = 20;

  @JsonProperty private final SortedMap<String, Site> sites;
  @JsonProperty private final CrashPoints crashPoints;

  /** Whether a run has reached a site that {@code --break-sync} names. */
  @JsonProperty(isRequired = OptBoolean.FALSE)
  @JsonInclude(JsonInclude.Include.NON_DEFAULT)
  boolean reachedBrokenSync;

  /** Creates the coverage of a hunt without runs. */
  public SiteCoverage() {
    this(Map.of(), null);
  }

  @JsonCreator
  SiteCoverage(
      @JsonProperty("sites") Map<String, Site> sites,
      @JsonProperty(value = "crashPoints", isRequired = OptBoolean.FALSE)
          @Nullable CrashPoints crashPoints) {
    this.sites = new TreeMap<>(sites);
    this.crashPoints = crashPoints == null ? new CrashPoints() : crashPoints;
  }

  /** Adds a run; see {@link CrashPoints#add(HuntedRun, Predicate)}. */
  void add(HuntedRun run, Predicate<CrashPoint> isAllowed) {
    if (!run.isIndependent() || run.run().sites().isEmpty()) {
      return;
    }
    for (SiteCount count : run.run().sites()) {
      // Instructions are counted only while a failpoint waits for one.
      if (!count.site().name().call().isInstruction()) {
        sites.merge(
            count.site().name().toString(), new Site(1, count.total(), List.of()), Site::merge);
      }
    }
    for (FaultWindow window : FaultWindows.of(run.run().history()).windows()) {
      FaultAttributes failpoint = window.attributes();
      if (window.effect() == FaultWindow.Effect.EFFECTIVE) {
        Site hit = new Site(0, 0, List.of(failpoint.variant() + " " + failpoint.timing()));
        sites.computeIfPresent(failpoint.site(), (_, site) -> site.merge(hit));
      }
    }
    crashPoints.add(run, isAllowed);
  }

  /** Adds the sites of another shard of the same hunt. */
  void add(SiteCoverage other) {
    other.sites.forEach((name, site) -> sites.merge(name, site, Site::merge));
    crashPoints.add(other.crashPoints);
    reachedBrokenSync |= other.reachedBrokenSync;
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
              other.toString(), (_, site) -> site.runs > MAX_RUNS_OF_RANDOM_NAME ? site : null);
        }
      }
    }
    return distinct;
  }

  long runsThatReached(SitePattern site) {
    Site known = sites.get(site.toString());
    return known == null ? 0 : known.runs;
  }

  /** Returns whether the runs that reach a site call it only a few times. */
  boolean isRare(SitePattern site) {
    Site known = sites.get(site.toString());
    return known == null || known.calls < MAX_RARE_CALLS_PER_RUN * known.runs;
  }

  CrashPoints crashPoints() {
    return crashPoints;
  }

  /** Returns the crash points of the {@link #sites}, by their text. */
  SortedMap<String, CrashPoints.Entry> listedCrashPoints() {
    Set<String> names = sites().keySet();
    return Maps.filterKeys(crashPoints.points(), text -> names.contains(CrashPoint.siteIn(text)));
  }

  /** Returns the number of crash points that runs have passed. */
  public int crashPointCount() {
    return listedCrashPoints().size();
  }

  /** Returns the crash points that have not been tried, in the syntax of {@code --failpoint}. */
  public List<String> untriedCrashPoints() {
    return List.copyOf(
        Maps.filterValues(listedCrashPoints(), point -> point.tries() == 0).keySet());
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

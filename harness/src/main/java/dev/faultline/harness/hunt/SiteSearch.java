package dev.faultline.harness.hunt;

import static dev.faultline.nemeses.fault.StandardFault.RESET;

import dev.faultline.harness.Seed;
import dev.faultline.harness.hunt.SiteCoverage.Site;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.Failpoint.Action;
import dev.faultline.nemeses.Failpoint.Timing;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.plan.FailpointText;
import dev.faultline.nemeses.plan.FaultSequence;
import dev.faultline.nemeses.plan.FollowUp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Aims failpoints at the call sites that a hunt has seen. A crash at a random time nearly always
 * meets one of the few frequent sites, so this prefers sites that are rare and have not been tried.
 * Weights alone would starve the frequent sites, so most failpoints go to sites that none has hit,
 * as long as there are any.
 *
 * <p>An aimed run repeats the options of a run that reached the site, and adds {@code --failpoint}.
 * Its command therefore reproduces it like any other. It has its own seed, because that of the
 * earlier run would only repeat that run up to the first failpoint.
 *
 * @param actions what the system should tolerate at a call on a file
 * @param sendActions what it should tolerate at a send
 * @param followUps what it should tolerate after a failpoint
 */
record SiteSearch(List<Action> actions, List<Action> sendActions, List<FollowUp> followUps) {

  private static final int FOLLOW_UP_ONE_IN = 3;

  /** Runs take seconds, so each one tries several sites. */
  private static final int FAILPOINTS_PER_RUN = 3;

  /** A site that this many failpoints have missed is too hard to reach to keep its precedence. */
  private static final int MAX_MISSES = 4;

  private static final List<Duration> DOWNTIMES =
      Stream.of(10, 200, 200, 1000).map(Duration::ofMillis).toList();
  private static final List<Duration> STALL_DURATIONS =
      Stream.of(300, 2000, 2000, 5000).map(Duration::ofMillis).toList();

  /**
   * Creates a search with the actions whose effects the system should tolerate. There are none if
   * the user has chosen the faults.
   */
  static SiteSearch of(SearchSpace space) {
    List<Action> actions = space.failpointActions();
    List<Action> sendActions = new ArrayList<>(actions);
    sendActions.remove(Action.ERROR);
    if (space.allows(RESET) && !space.hasGivenFaults()) {
      sendActions.add(Action.ERROR);
    }
    List<FollowUp> followUps =
        Stream.of(FollowUp.values())
            .filter(each -> actions.contains(Action.CRASH))
            .filter(each -> !each.needsLeader() || !space.usableSequences().isEmpty())
            .toList();
    return new SiteSearch(actions, sendActions, followUps);
  }

  /** Returns the options of an aimed run; empty if there is no site to aim at. */
  Optional<GivenOptions> aim(Seed seed, SiteCoverage coverage, GivenOptions common) {
    RandomGenerator random = seed.fork("call sites").random();
    List<Map.Entry<String, Site>> candidates = new ArrayList<>(coverage.sites().entrySet());
    candidates.removeIf(site -> actionsAt(SitePattern.parse(site.getKey()).call()).isEmpty());
    if (candidates.isEmpty()) {
      return Optional.empty();
    }
    Map.Entry<String, Site> first =
        random.nextBoolean()
            ? removePreferringUnhit(candidates, weightPerCost(coverage), random)
            : removeWeighted(candidates, weightPerCost(coverage), random);
    Site site = first.getValue();
    GivenOptions options = GivenOptions.ofOptions(coverage.example(site).options());
    // A site may be reached only after a failpoint of the example, such as in the repair of a log.
    List<FailpointText> earlier = options.value(FaultSettings.FAILPOINT);
    List<FailpointText> failpoints = new ArrayList<>();
    if (earlier.size() <= FAILPOINTS_PER_RUN) {
      // Two follow-ups would disturb each other.
      earlier.forEach(each -> failpoints.add(each.withFollowUp(Optional.empty())));
    }
    failpoints.add(
        failpoint(first, random)
            .withFollowUp(
                chooseFollowUp(
                    site, common.overlaidWith(options), seed.fork("follow-up").random())));
    // The run is likely to reach the sites of the same example, and those that most runs reach.
    long mostRuns = coverage.sites().values().stream().mapToLong(Site::runs).max().orElse(0);
    candidates.removeIf(other ->
        other.getValue().example() != site.example() && 2 * other.getValue().runs() <= mostRuns);
    while (failpoints.size() < FAILPOINTS_PER_RUN && !candidates.isEmpty()) {
      failpoints.add(
          failpoint(
              removePreferringUnhit(candidates, SiteSearch::siteSelectionWeight, random), random));
    }

    return Optional.of(
        options
            .without(FaultSettings.FAILPOINT)
            .without(Scenario.SEED)
            .withValue(FaultSettings.FAILPOINT, failpoints)
            .withValue(Scenario.SEED, seed));
  }

  /** Peers may have repaired the damage of a site's earlier failpoints before a client saw it. */
  private Optional<FollowUp> chooseFollowUp(
      Site site, GivenOptions options, RandomGenerator random) {
    if (site.hits().isEmpty() || followUps.isEmpty() || random.nextInt(FOLLOW_UP_ONE_IN) > 0) {
      return Optional.empty();
    }
    Scenario scenario = Scenario.resolve(options);
    // A node that lacks its data must not be made part of a bare majority.
    boolean mayLackData =
        RunSetup.isRequested(StandardFault.MEMBER, scenario)
            || RunSetup.isRequested(StandardFault.CORRUPT, scenario);
    return mayLackData || scenario.cluster().nodes() < FaultSequence.MIN_NODES
        ? Optional.empty()
        : Optional.of(RunDraft.pickOne(followUps, random));
  }

  private static Map.Entry<String, Site> removePreferringUnhit(
      List<Map.Entry<String, Site>> candidates,
      ToDoubleFunction<Map.Entry<String, Site>> weight,
      RandomGenerator random) {
    List<Map.Entry<String, Site>> unhit = new ArrayList<>(candidates);
    unhit.removeIf(
        each -> !each.getValue().hits().isEmpty() || each.getValue().attempts() >= MAX_MISSES);
    Map.Entry<String, Site> chosen =
        removeWeighted(unhit.isEmpty() ? candidates : unhit, weight, random);
    candidates.remove(chosen);
    return chosen;
  }

  /** Returns the weight of a site whose example is to be repeated. */
  private static ToDoubleFunction<Map.Entry<String, Site>> weightPerCost(SiteCoverage coverage) {
    return site -> siteSelectionWeight(site) * coverage.example(site.getValue()).cheapness();
  }

  /** Renames and syncs separate the states of a disk that recovery must handle. */
  private static double siteSelectionWeight(Map.Entry<String, Site> entry) {
    Site site = entry.getValue();
    double callWeight =
        switch (SitePattern.parse(entry.getKey()).call()) {
          case RENAME -> 8;
          case FSYNC -> 4;
          case WRITE, CREATE, UNLINK, RESIZE, SEND, LOCK, ACCESS -> 1;
        };
    return callWeight / Math.sqrt((double) site.calls()) / Math.pow(1.0 + site.attempts(), 2);
  }

  private List<Action> actionsAt(SiteCall call) {
    return call == SiteCall.SEND ? sendActions : actions;
  }

  /** Chooses a failpoint for a site, and prefers the kinds that have not hit it yet. */
  private FailpointText failpoint(Map.Entry<String, Site> entry, RandomGenerator random) {
    SitePattern name = SitePattern.parse(entry.getKey());
    Site site = entry.getValue();
    // Another seed may make fewer calls than the example, so a miss is followed by the first call.
    boolean wasMissed = site.attempts() > 0 && site.hits().isEmpty();
    int call =
        wasMissed ? 1 : 1 + random.nextInt(Math.clamp(site.exampleCalls(), 1, Integer.MAX_VALUE));

    List<Failpoint> kinds = new ArrayList<>();
    for (Action action : actionsAt(name.call())) {
      for (Timing timing : Timing.values()) {
        // A site may never make a write that can be torn.
        boolean isLikelyToMiss = timing == Timing.INSIDE && wasMissed;
        if (!isLikelyToMiss && SearchSpace.isUsefulFailpoint(action, timing, name.call())) {
          kinds.add(new Failpoint(action, timing, name, call, /* isOptional= */ true));
        }
      }
    }
    Failpoint chosen = removeWeighted(kinds, kind -> failpointSelectionWeight(kind, site), random);
    Duration duration =
        RunDraft.pickOne(chosen.action() == Action.STALL ? STALL_DURATIONS : DOWNTIMES, random);
    return new FailpointText(chosen, "", Duration.ZERO, duration);
  }

  /** Only a power loss shows whether a file was synced before it was renamed. */
  private static double failpointSelectionWeight(Failpoint kind, Site site) {
    boolean isNew = !site.hits().contains(kind.action().label() + " " + kind.timing().label());
    boolean testsSync = kind.action() == Action.POWER_LOSS && kind.site().call() == SiteCall.RENAME;
    return (isNew ? 10 : 1) * (testsSync ? 4 : 1);
  }

  /** Removes and returns a random element, with a probability in proportion to its weight. */
  private static <T> T removeWeighted(
      List<T> from, ToDoubleFunction<T> weight, RandomGenerator random) {
    T chosen = Weights.pick(from, weight, random);
    from.remove(chosen);
    return chosen;
  }
}

package dev.faultline.harness.hunt;

import static com.google.common.collect.ImmutableSet.toImmutableSet;
import static dev.faultline.nemeses.fault.StandardFault.RESET;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.faults.FileSystemType;
import dev.faultline.harness.Seed;
import dev.faultline.harness.crash.DiskModel;
import dev.faultline.harness.hunt.CrashPoints.Entry;
import dev.faultline.harness.hunt.CrashPoints.Example;
import dev.faultline.harness.hunt.CrashPoints.Hit;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.nemeses.CrashCheck;
import dev.faultline.nemeses.CrashState;
import dev.faultline.nemeses.Failpoint.Action;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.plan.FailpointText;
import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.campaign.Shard;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Works through a hunt's {@link CrashPoints}, the riskiest first. Not thread-safe.
 *
 * <p>An aimed run repeats the options and the seed of a run that passed a point, and adds {@code
 * --failpoint}. Starting a cluster costs more than several crashes, so the run also gets other
 * points of that example, which take turns. If it has a new finding, its points are tried again one
 * at a time, so that the finding is shown with a single fault.
 *
 * <p>Some points exist only after another crash, like those in the repair of a torn write. So a
 * point that a run has missed next follows the crash that preceded it in its example. After a
 * second miss, it is added to all the crashes of that example.
 *
 * <p>After the urgent points, every other run tries the {@link RepairCrashes} of a torn write. The
 * other pairs follow the list.
 */
final class CrashPointSearch {
  static final String PART = "crash-points";
  static final String SINGLE_PART = "single-crash-point";
  private static final int POINTS_PER_RUN = 24;

  /** The limit including the points that a calm run may reach by chance. */
  static final int MAX_POINTS_PER_RUN = 64;

  /** A point that this many runs have missed waits until the others have been tried. */
  private static final int MAX_MISSES = 3;

  /** In a cluster, peers may repeat a second write after the kill, whose sync covers the first. */
  private static final int KILL_THEN_POWER_LOSS_TURNS = 3;

  private static final int MAX_SUSPECTS = 2;

  private record Candidate(String text, CrashPoint point, Entry entry, Example example) {
    int rank() {
      return point.rank(entry.call() > 1) + Math.max(0, entry.misses() - 1);
    }

    /** Most points do not need their example's faults, which cost time and obscure the cause. */
    boolean triesCalmRun() {
      return !example.calm() && entry.tries() == 0 && entry.misses() == 0;
    }

    /** Returns whether it has been missed both on its own and after its cause. */
    boolean needsWholeExample() {
      return entry.misses() > 1;
    }

    boolean usesCalmRun() {
      return example.calm() || triesCalmRun();
    }
  }

  /** A run with only one of the crash points of a run that had a finding of this kind. */
  private record Suspect(String kind, GivenOptions options) {}

  private final ScenarioGenerator generator;
  private final List<ScenarioKey<?>> ignoredKeys;
  private final SiteCoverage sites;
  private final Shard shard;
  private final Predicate<CrashPoint> isAllowed;

  /** The points of the runs that are planned but not finished, by the run's position. */
  private final Map<Long, List<String>> inProgress = new HashMap<>();

  private final Map<String, CrashPoint> parsed = new HashMap<>();
  private final Set<CrashState> harmfulStates = EnumSet.noneOf(CrashState.class);
  private final RepairCrashes repairCrashes = new RepairCrashes();
  private final Set<String> seenKinds = new HashSet<>();
  private final Deque<Suspect> suspects = new ArrayDeque<>();
  private final Deque<GivenOptions> onOtherFileSystems = new ArrayDeque<>();
  private boolean lastRunHadPairs;

  /** Creates a search. Its runs lack {@code ignoredKeys}, which the system does not use. */
  CrashPointSearch(
      ScenarioGenerator generator,
      List<ScenarioKey<?>> ignoredKeys,
      SiteCoverage sites,
      Shard shard) {
    this.generator = generator;
    this.ignoredKeys = ignoredKeys;
    this.sites = sites;
    this.shard = shard;
    this.isAllowed = allowedIn(generator.space());
  }

  /** Selects the points that the system should tolerate: none if the user has chosen the faults. */
  static Predicate<CrashPoint> allowedIn(SearchSpace space) {
    List<SimulatorFault> disabled = space.given().value(SimulatorFaultOptions.WITHOUT);
    DiskModel model = space.given().value(SimulatorFaultOptions.DISK_MODEL);
    boolean usesPosixRules =
        space.given().value(SimulatorFaultOptions.WITH).contains(SimulatorFault.LOST_RENAMES)
            && !disabled.contains(SimulatorFault.LOST_RENAMES);
    return point ->
        space.allowsCrashPoints()
            && (!point.leaves(CrashState.BTRFS_NAMES)
                || model == DiskModel.ALL
                || model == DiskModel.BTRFS)
            && (!point.cutsPower() || space.diskFaults().contains(SearchSpace.POWER_CUT))
            && (point.action() != Action.ERROR
                || point.site().call() != SiteCall.SEND
                || space.allows(RESET))
            && !(point.leaves(CrashState.POSIX_NAMES)
                && (model != DiskModel.ALL || !usesPosixRules))
            && !(point.leaves(CrashState.LAST_WRITE)
                && disabled.contains(SimulatorFault.WRITE_REORDERING));
  }

  /** Adds the finished run at {@code position}. */
  void add(long position, HuntedRun run) {
    inProgress.remove(position);
    sites.add(run, isAllowed);
    GivenOptions given = generator.space().given();
    sites.reachedBrokenSync |=
        given
            .value(SimulatorFaultOptions.BREAK_SYNC)
            .filter(sync -> sync.isAmong(run.run().sites()))
            .isPresent();
    // Accepted violations count too, so that accepting one does not change the runs.
    List<FindingKind> kinds = FindingKinds.allIn(run.run().results());
    if (kinds.isEmpty() || !run.isIndependent()) {
      return;
    }
    String kind = kinds.getFirst().toString();
    List<Hit> hits = CrashPoints.hitsOf(run);
    if (!hits.isEmpty() && hits.getLast().point().losesNames()) {
      harmfulStates.add(hits.getLast().point().state().orElseThrow());
    }
    if (hits.size() == 1) {
      suspects.removeIf(suspect -> suspect.kind.equals(kind));
    }
    if (!seenKinds.add(kind)) {
      return;
    }
    GivenOptions options = GivenOptions.ofOptions(run.generatedOptions());
    Set<FileSystemType> shownOn = run.diskLosses().fileSystems();
    for (DiskModel model : List.of(DiskModel.EXT4, DiskModel.XFS, DiskModel.BTRFS)) {
      if (given.text(SimulatorFaultOptions.DISK_MODEL).isEmpty()
          && !shownOn.containsAll(model.fileSystems())) {
        onOtherFileSystems.add(options.withValue(SimulatorFaultOptions.DISK_MODEL, model));
      }
    }
    if (hits.size() > 1) {
      for (Hit hit : bySuspicion(hits, run)) {
        FailpointText single =
            hit.point()
                .failpoint(hit.failpoint().failpoint().call(), false, usesBareMajority(options));
        if (!hit.failpoint().failpoint().check().orElseThrow().inRecovery()
            || hit.equals(hits.getFirst())) {
          suspects.add(new Suspect(kind, withPoints(options, List.of(single), false)));
        } else { // It needs a crash to recover from.
          List<FailpointText> pair =
              List.of(hits.get(hits.indexOf(hit) - 1).failpoint(), hit.failpoint());
          suspects.add(new Suspect(kind, withPoints(options, pair, false)));
        }
      }
      // If it needs several, it is at least shown without those that never acted.
      List<FailpointText> acted = new ArrayList<>(options.value(FaultSettings.FAILPOINT));
      if (acted.removeIf(
          each ->
              each.failpoint().check().isPresent()
                  && hits.stream().noneMatch(hit -> hit.failpoint().equals(each)))) {
        suspects.add(new Suspect(kind, options.withValue(FaultSettings.FAILPOINT, acted)));
      }
    }
  }

  /** The cause is probably the first crash after the evidence begins, or the last before it. */
  private static List<Hit> bySuspicion(List<Hit> hits, HuntedRun run) {
    List<Integer> evidence =
        run.run().results().stream()
            .flatMap(result -> result.violations().stream())
            .findFirst()
            .map(Finding::events)
            .orElse(List.of());
    int end = evidence.stream().mapToInt(each -> each).max().orElse(Integer.MAX_VALUE);
    return hits.reversed().stream()
        .sorted(Comparator.comparing(hit -> hit.event() > end))
        .limit(MAX_SUSPECTS)
        .toList();
  }

  /**
   * Returns the options of a run that repeats a finding with fewer points, or on another file
   * system.
   */
  Optional<GivenOptions> isolate() {
    return Optional.ofNullable(suspects.poll())
        .map(Suspect::options)
        .or(() -> Optional.ofNullable(onOtherFileSystems.poll()));
  }

  /**
   * Returns the options of the aimed run at {@code position}; empty if there is no point for it.
   *
   * @param retries whether points that have been tried may be tried again
   */
  Optional<GivenOptions> aim(long position, Seed seed, boolean retries) {
    Set<String> taken =
        inProgress.values().stream().flatMap(List::stream).collect(toImmutableSet());
    List<Candidate> candidates = new ArrayList<>();
    CrashPoints all = sites.crashPoints();
    sites
        .listedCrashPoints()
        .forEach((text, entry) -> {
          CrashPoint point = parse(text);
          if (!taken.contains(text) && isAllowed.test(point)) {
            candidates.add(new Candidate(text, point, entry, all.example(entry)));
          }
        });
    Set<String> urgent = sort(candidates, taken, seed.fork(PART).random().nextLong());
    if (candidates.isEmpty()) {
      return Optional.empty();
    }
    boolean isExhausted = round(candidates.getFirst().entry) > 0;
    boolean hasUrgentPoint =
        candidates.stream()
            .anyMatch(each -> urgent.contains(each.text) && each.entry.misses() == 0);
    Optional<GivenOptions> pairs =
        isExhausted || (!hasUrgentPoint && !lastRunHadPairs)
            ? crashDuringRepair(seed, /* onlyTornWrites= */ !isExhausted)
            : Optional.empty();
    lastRunHadPairs = pairs.isPresent();
    if (lastRunHadPairs) {
      inProgress.put(position, List.of());
      return pairs;
    }
    if (isExhausted && !retries) {
      return Optional.empty();
    }
    List<Candidate> chosen = chooseCompanions(candidates, urgent);
    inProgress.put(position, chosen.stream().map(Candidate::text).toList());
    return Optional.of(runFor(chosen));
  }

  /** Returns a run with the {@code chosen} points, based on the example of the first. */
  private GivenOptions runFor(List<Candidate> chosen) {
    Candidate first = chosen.getFirst();
    GivenOptions options =
        first.triesCalmRun()
            ? calmRun(Seed.parse(first.example.seed()))
            : GivenOptions.ofOptions(first.example.options());
    boolean needsCrash = chosen.stream().noneMatch(each -> each.entry.isOrdinary());
    boolean repeatsExample =
        first.needsWholeExample()
            || (first.entry.cause().isEmpty()
                && (needsCrash || (first.example.calm() && first.entry.misses() > 0)));
    boolean withBareMajority = usesBareMajority(options);
    List<FailpointText> failpoints = new ArrayList<>();
    for (Candidate each : chosen) {
      boolean wasMissed = each.entry.misses() > 0;
      boolean followsCause =
          !repeatsExample
              && !each.entry.cause().isEmpty()
              && each.example.seed().equals(first.example.seed())
              && (needsCrash || wasMissed);
      if (followsCause) {
        CrashPoint cause = parse(each.entry.cause());
        failpoints.add(cause.failpoint(1, sites.isRare(cause.site()), withBareMajority));
      }
      FailpointText failpoint =
          each.point.failpoint(
              each.needsWholeExample() ? 1 : each.entry.call(),
              wasMissed || !each.entry.isOrdinary() || sites.isRare(each.point.site()),
              withBareMajority);
      boolean isRepeated =
          withBareMajority && each.entry.isOrdinary() && each.point.isKillThenPowerLoss();
      failpoints.addAll(
          Collections.nCopies(isRepeated ? KILL_THEN_POWER_LOSS_TURNS : 1, failpoint));
    }
    return withPoints(options, failpoints, repeatsExample);
  }

  private GivenOptions calmRun(Seed seed) {
    return generator
        .plan(seed, CrashSurvey.FORCED, true)
        .options()
        .withoutAll(ignoredKeys::contains);
  }

  private Optional<GivenOptions> crashDuringRepair(Seed seed, boolean onlyTornWrites) {
    Map<CrashPoint, Entry> points = new LinkedHashMap<>();
    sites.listedCrashPoints().forEach((text, entry) -> points.put(parse(text), entry));
    points.keySet().removeIf(isAllowed.negate());
    List<RepairCrashes.Pair> pairs = repairCrashes.next(points, onlyTornWrites, POINTS_PER_RUN);
    if (pairs.isEmpty()) {
      return Optional.empty();
    }
    GivenOptions options = calmRun(seed);
    boolean withBareMajority = usesBareMajority(options);
    List<FailpointText> failpoints = new ArrayList<>();
    for (RepairCrashes.Pair pair : pairs) {
      failpoints.add(pair.damage().failpoint(1, /* inRecovery= */ false, withBareMajority));
      failpoints.add(pair.inRecovery().failpoint(1, /* inRecovery= */ true, withBareMajority));
    }
    return Optional.of(withPoints(options, failpoints, /* keepsEarlier= */ false));
  }

  /**
   * Puts the most urgent points first. Each site gets a kill and its riskiest power loss before any
   * gets more, because a large program has more points than a short hunt can try. Returns the
   * urgent ones.
   */
  private Set<String> sort(List<Candidate> candidates, Set<String> taken, long salt) {
    Comparator<Candidate> byRisk =
        Comparator.<Candidate, Boolean>comparing(each -> isKnownToHarm(each.point))
            .thenComparingInt(Candidate::rank)
            .thenComparing(each -> !each.example.calm())
            .thenComparingLong(each -> Long.reverse((each.text.hashCode() * (salt | 1)) >>> 16));
    candidates.sort(byRisk);
    Set<String> served = new HashSet<>();
    sites
        .crashPoints()
        .points()
        .forEach((text, entry) -> {
          if (entry.tries() > 0 || taken.contains(text)) {
            served.add(parse(text).actionAtSite());
          }
        });
    Set<String> urgent = new HashSet<>();
    for (Candidate each : candidates) {
      if (round(each.entry) == 0
          && ((each.point.isBasic() && served.add(each.point.actionAtSite()))
              || each.rank() == 0)) {
        urgent.add(each.text);
      }
    }
    candidates.sort(
        Comparator.<Candidate>comparingInt(each -> round(each.entry))
            .thenComparing(each -> !isOwn(each.text))
            .thenComparing(each -> isKnownToHarm(each.point))
            .thenComparingInt(each -> earlierHunts(each.text))
            .thenComparing(each -> !urgent.contains(each.text)));
    return urgent;
  }

  /** Returns how many earlier hunts have tried a point; -1 if it is new, as in changed code. */
  private int earlierHunts(String point) {
    return sites.crashPoints().earlierHunts.getOrDefault(point, -1);
  }

  /** Such a point probably ends its run with the same finding, before the others have a turn. */
  private boolean isKnownToHarm(CrashPoint point) {
    return point.state().filter(harmfulStates::contains).isPresent();
  }

  private CrashPoint parse(String text) {
    return parsed.computeIfAbsent(text, CrashPoint::parse);
  }

  /** Returns the number of planned runs that have not finished. */
  int unfinishedRuns() {
    return inProgress.size();
  }

  private static int round(Entry point) {
    return point.tries() + point.misses() / MAX_MISSES;
  }

  /** Each shard tries its share first, and then what the others may not have seen. */
  private boolean isOwn(String point) {
    return Math.floorMod(point.hashCode(), shard.shardCount()) == shard.number() - 1;
  }

  /** Returns the first candidate, and the next ones that the same run is likely to reach. */
  private List<Candidate> chooseCompanions(List<Candidate> candidates, Set<String> urgent) {
    Candidate first = candidates.getFirst();
    List<Candidate> alike =
        candidates.stream()
            .filter(each ->
                round(each.entry) == round(first.entry)
                    && isKnownToHarm(each.point) == isKnownToHarm(first.point)
                    && isOwn(each.text) == isOwn(first.text))
            .toList();
    List<Candidate> chosen = new ArrayList<>();
    // Aimed runs keep the seed of their example.
    addUpTo(
        POINTS_PER_RUN,
        chosen,
        alike.stream()
            .filter(each ->
                each.example.seed().equals(first.example.seed())
                    && each.usesCalmRun() == first.usesCalmRun()
                    && each.needsWholeExample() == first.needsWholeExample()
                    && (each.equals(first)
                        || urgent.contains(each.text)
                        || urgent.size() < POINTS_PER_RUN)));
    if (first.usesCalmRun() && !first.needsWholeExample()) {
      addUpTo(
          MAX_POINTS_PER_RUN,
          chosen,
          alike.stream()
              .filter(each ->
                  urgent.contains(each.text) && !each.needsWholeExample() && !chosen.contains(each))
              .sorted(Comparator.comparingLong(each -> -sites.runsThatReached(each.point.site()))));
    }
    return chosen;
  }

  private static void addUpTo(int limit, List<Candidate> chosen, Stream<Candidate> candidates) {
    for (Candidate each : candidates.toList()) {
      if (chosen.size() < limit
          && chosen.stream().allMatch(other -> other.point.canShareRunWith(each.point))) {
        chosen.add(each);
      }
    }
  }

  private static boolean usesBareMajority(GivenOptions options) {
    return options.value(FaultSettings.FAILPOINT).stream()
        .anyMatch(
            each -> each.failpoint().check().filter(CrashCheck::withBareMajority).isPresent());
  }

  private GivenOptions withPoints(
      GivenOptions options, List<FailpointText> points, boolean keepsEarlier) {
    List<FailpointText> all = new ArrayList<>(options.value(FaultSettings.FAILPOINT));
    all.removeIf(each ->
        each.failpoint().check().isPresent()
            && (!keepsEarlier
                || each.failpoint().state().filter(harmfulStates::contains).isPresent()));
    all.addAll(points.stream().filter(each -> !all.contains(each)).toList());
    return options.withValue(FaultSettings.FAILPOINT, all);
  }
}

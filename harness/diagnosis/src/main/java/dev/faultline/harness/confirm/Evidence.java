package dev.faultline.harness.confirm;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.recovery.RecoveryChecker;
import dev.faultline.checkers.replicas.ReplicaAnomaly;
import dev.faultline.harness.scenario.LoadSettings;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.harness.simulation.sites.SiteReach;
import dev.faultline.harness.vary.Candidate;
import dev.faultline.harness.vary.RunOutcome;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.SitePattern;
import dev.faultline.nemeses.plan.FaultPlan;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.SeriesEvidence;
import dev.faultline.results.explain.Tally;
import dev.faultline.results.series.FixProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Collects the runs of both builds, and decides which of them tested the finding.
 *
 * <p>The <em>trigger</em> of a failure is the set of planned faults that took effect before it. A
 * VALID run is a pass only if the whole trigger of some failure of the old build took effect in it.
 * The run must also do the <em>work</em> after which the old build failed, which is its mean number
 * of successful operations before the violation. Later runs can reveal smaller triggers and moved
 * call sites, so all runs are counted anew each time.
 */
final class Evidence {
  private static final double STRETCH_MARGIN = 1.25;
  private static final double MAX_STRETCH = 200;

  /**
   * A run without its history.
   *
   * @param work its successful operations
   * @param effectiveSteps the steps that took effect
   * @param missedFaults the properties of faults that did not, if only they made the run UNKNOWN
   */
  private record ObservedRun(
      Verdict verdict,
      boolean hasFailed,
      long work,
      List<FindingKind> kinds,
      List<FaultStep> effectiveSteps,
      List<String> missedFaults) {}

  /**
   * The faults before one failure.
   *
   * @param steps the ids of those that took effect
   * @param unusedFaults the properties of the planned kinds of fault that had not even been applied
   */
  private record Trigger(List<String> steps, List<String> unusedFaults) {}

  private final FindingKind finding;
  private final Predicate<List<CheckResult>> isOfOthers;
  private final FaultPlan plan;
  private final Duration duration;
  private final FixProgress earlier;
  private final LongSummaryStatistics oldWork = new LongSummaryStatistics();

  /** The successful operations of the new build's runs, scaled to the original duration. */
  private final DoubleSummaryStatistics newWork = new DoubleSummaryStatistics();

  private double stretch;
  private final MovedSites sites = new MovedSites();
  private final WrittenFiles files = new WrittenFiles();

  /** The trigger of each failure of the old build. */
  private final Set<Trigger> triggers = new LinkedHashSet<>();

  private final List<ObservedRun> oldRuns = new ArrayList<>();
  private final List<ObservedRun> newRuns = new ArrayList<>();
  private SeriesEvidence newEvidence = SeriesEvidence.NONE;
  private Optional<String> misbehavior = Optional.empty();

  /**
   * Continues the test whose runs so far are {@code earlier}.
   *
   * @param isOfOthers whether all violations in the results of a run belong to other findings
   */
  Evidence(
      FindingKind finding,
      Predicate<List<CheckResult>> isOfOthers,
      NearbyRuns variations,
      FixProgress earlier) {
    this.finding = finding;
    this.isOfOthers = isOfOthers;
    this.plan = variations.plan();
    this.duration = variations.scenario().load().duration();
    this.earlier = earlier;
    this.stretch = earlier.stretch();
  }

  /** Notes what a run of the old build did, and what preceded the finding if it shows that. */
  void addOldWork(RunOutcome run) {
    sites.add(run.sites(), /* isNew= */ false);
    boolean hasFailed = showsFinding(run);
    if (!run.sites().isEmpty()) {
      files.addOldRun(run.sites(), hasFailed);
    }
    Violation.first(
            run.history(),
            run.results().stream().filter(result -> finding.isIn(List.of(result))).toList())
        .filter(_ -> hasFailed)
        .map(Violation::lastEvent)
        .ifPresent(event -> {
          oldWork.accept(workUpTo(event, run.history()));
          triggers.add(
              new Trigger(
                  effectiveSteps(run, event).stream().map(FaultStep::id).toList(),
                  unusedFaults(run, event)));
        });
  }

  boolean showsFinding(RunOutcome run) {
    return finding.isIn(run.results()) && !isOfOthers.test(run.results());
  }

  private static long workUpTo(int lastEvent, History history) {
    return IntStream.range(0, Math.min(lastEvent, history.size()))
        .filter(event -> history.process(event) >= 0 && history.type(event) == EventType.OK)
        .count();
  }

  private static List<String> unusedFaults(RunOutcome run, int latestStartEvent) {
    FaultWindows faults = FaultWindows.of(run.history());
    List<String> applied =
        faults.windows().stream()
            .filter(fault ->
                fault.effect() != FaultWindow.Effect.SKIPPED
                    && fault.startEvent() <= latestStartEvent)
            .map(FaultWindow::fault)
            .toList();
    return faults.plannedFaults().stream()
        .filter(kind -> !applied.contains(kind))
        .map(RunProperties::effectOf)
        .toList();
  }

  private List<String> missedFaults(RunOutcome run) {
    List<Property> notShown = RunProperties.of(run.results()).notShown();
    return run.verdict() instanceof Verdict.Unknown
            && notShown.stream().allMatch(property -> property.cause() == Cause.FAULT)
            && verdictAbout(finding, Verdict.valid(), run.results()) instanceof Verdict.Valid
        ? notShown.stream().map(Property::name).toList()
        : List.of();
  }

  void add(RunOutcome run, boolean isNewBuild) {
    long work = workUpTo(run.history().size(), run.history());
    // What another known bug has left untouched is evidence, if the run has still done the work.
    boolean hasOnlyOthers =
        run.verdict() instanceof Verdict.Invalid && isOfOthers.test(run.results());
    if (!isNewBuild) {
      addOldWork(run);
    } else {
      if (run.verdict() instanceof Verdict.Valid || hasOnlyOthers) {
        Duration length = run.candidate().scenario().load().duration();
        newWork.accept((double) work * duration.toNanos() / length.toNanos());
        if (work < requiredWork() || stretch > 1) {
          double needed = STRETCH_MARGIN * requiredWork() / Math.max(1, newWork.getAverage());
          stretch = Math.clamp(needed, 1, MAX_STRETCH);
        }
      }
      sites.add(run.sites(), /* isNew= */ true);
      files.addNewRun(run.sites());
      newEvidence =
          newEvidence.merge(
              SeriesEvidence.of(
                  run.history(), run.results().stream().filter(Evidence::concernsFix).toList()));
      if (run.verdict() instanceof Verdict.Unknown(String reason)
          && !RunProperties.of(run.results()).isReplaceable()) {
        addMisbehavior(reason);
      }
    }
    (isNewBuild ? newRuns : oldRuns)
        .add(
            new ObservedRun(
                verdictAbout(
                    finding, hasOnlyOthers ? Verdict.valid() : run.verdict(), run.results()),
                showsFinding(run),
                work,
                hasOnlyOthers ? List.of() : FindingKinds.allIn(run.results()),
                Stream.concat(
                        effectiveSteps(run, run.history().size()).stream(),
                        run.candidate().plan().steps().stream()
                            .filter(step -> isNewBuild && hadNothingToLose(step, run.sites())))
                    .toList(),
                missedFaults(run)));
  }

  /**
   * A run that had no occasion to test the violated property does not show that the bug is gone.
   */
  static Verdict verdictAbout(FindingKind finding, Verdict verdict, List<CheckResult> results) {
    boolean needsProgress = finding.violation().equals(ReplicaAnomaly.STUCK_REPLICA.word());
    return results.stream()
        .filter(result ->
            result.checker().equals(finding.checker())
                || (needsProgress && result.checker().equals(RecoveryChecker.NAME)))
        .flatMap(result -> Property.allIn(result).stream())
        .filter(property -> property.cause() == Cause.RARE)
        .map(property -> Verdict.unknown(property.detail()))
        .reduce(verdict, Verdict::and);
  }

  /** A finding that needed no workload needs none to show that it is fixed. */
  private static boolean concernsFix(CheckResult result) {
    return !Property.allIn(result).contains(CommandsChecker.NO_WORKLOAD);
  }

  /** Notes a run of the new build that no number of passes makes up for. */
  void addMisbehavior(String reason) {
    misbehavior = misbehavior.or(() -> Optional.of(reason));
  }

  void addInconclusive(String reason, boolean isNewBuild) {
    (isNewBuild ? newRuns : oldRuns)
        .add(new ObservedRun(Verdict.unknown(reason), false, 0, List.of(), List.of(), List.of()));
  }

  /**
   * Returns whether a failpoint's site was called, but never with the unsynced changes that the
   * failpoint would undo. This is expected after a fix that adds a sync.
   */
  private static boolean hadNothingToLose(FaultStep step, List<SiteCount> sites) {
    Failpoint failpoint = step.fault().failpoint();
    if (failpoint == null || failpoint.state().isEmpty()) {
      return false;
    }
    List<SiteReach> reaches =
        sites.stream()
            .filter(each -> each.site().matches(failpoint.site()))
            .flatMap(each -> each.reaches().stream())
            .toList();
    return !reaches.isEmpty()
        && failpoint.timing() != Failpoint.Timing.BEFORE
        && reaches.stream()
            .noneMatch(each ->
                each.timing() == failpoint.timing() && each.state() == failpoint.state().get());
  }

  private static List<FaultStep> effectiveSteps(RunOutcome run, int latestStartEvent) {
    List<String> ids =
        FaultWindows.of(run.history()).windows().stream()
            .filter(fault ->
                fault.effect() == FaultWindow.Effect.EFFECTIVE
                    && fault.startEvent() <= latestStartEvent)
            .map(FaultWindow::id)
            .toList();
    return run.candidate().plan().steps().stream().filter(step -> ids.contains(step.id())).toList();
  }

  private long requiredWork() {
    return (long) oldWork.getAverage();
  }

  /**
   * Returns {@code candidate} with its failpoints at the call sites of the new build, and long
   * enough for that to do the old build's work. The faults are either delayed together, which keeps
   * their distances, or spread over the longer run.
   */
  Candidate adaptToNewBuild(Candidate candidate, RandomGenerator random) {
    List<FaultStep> steps =
        candidate.plan().steps().stream().map(step -> sites.retarget(step, random)).toList();
    Duration length = candidate.scenario().load().duration();
    boolean spreads = random.nextBoolean();
    UnaryOperator<Duration> later =
        time -> time.plusMillis((long) ((stretch - 1) * (spreads ? time : length).toMillis()));
    return candidate
        .with(LoadSettings.DURATION, later.apply(length))
        .with(new FaultPlan(steps.stream().map(step -> MovedFaults.delayed(step, later)).toList()));
  }

  /** Returns what a later test continues with. After a failure or an obstacle, no pass counts. */
  FixProgress progress(FailureRates rates, Map<String, Integer> runsBySource) {
    Map<String, Integer> passes = new TreeMap<>();
    rates.passesBySite().forEach((site, count) -> passes.put(site.toString(), count));
    FixProgress progress =
        new FixProgress(
            rates.oldBuild().orElse(earlier.oldBuild()),
            rates.runsToFifthFailure(),
            rates.newBuild(),
            passes,
            runsBySource,
            stretch);
    return rates.isRefuted() || rates.obstacle().isPresent()
        ? progress.withoutNewBuild()
        : progress;
  }

  /**
   * Returns the new build's sites for each failpoint whose site has moved, by the id of its step.
   */
  Map<String, List<SitePattern>> movedFailpoints() {
    Map<String, List<SitePattern>> moved = newSitesByStepId();
    plan.steps()
        .forEach(
            step -> failpointSite(step).ifPresent(site -> moved.remove(step.id(), List.of(site))));
    return moved;
  }

  private Map<String, List<SitePattern>> newSitesByStepId() {
    Map<String, List<SitePattern>> all = new LinkedHashMap<>();
    plan.steps()
        .forEach(step ->
            failpointSite(step).ifPresent(site -> all.put(step.id(), sites.successors(site))));
    return all;
  }

  private static Optional<SitePattern> failpointSite(FaultStep step) {
    return Optional.ofNullable(step.fault().failpoint()).map(Failpoint::site);
  }

  /** Returns a file that the old build wrote in every failure, and the new build in no run. */
  Optional<String> untestedFile() {
    return files.untested();
  }

  /** Counts the runs so far. */
  FailureRates rates(boolean hasOldBuild) {
    Tally oldTally = earlier.oldBuild();
    int runsToFifthFailure = earlier.runsToFifthFailure();
    for (ObservedRun run : oldRuns) {
      oldTally = tallyWithRun(oldTally, run, verdict(run, step -> true));
      if (runsToFifthFailure == 0 && oldTally.failed() == FailureRates.MIN_OLD_FAILURES) {
        runsToFifthFailure = oldTally.runs();
      }
    }
    Map<SitePattern, Integer> passesBySite = new LinkedHashMap<>();
    movedFailpoints()
        .forEach((id, moved) -> {
          if (triggers.stream().allMatch(trigger -> trigger.steps().contains(id))) {
            moved.forEach(site ->
                passesBySite.put(site, earlier.passesBySite().getOrDefault(site.toString(), 0)));
          }
        });
    Map<String, List<SitePattern>> successors = newSitesByStepId();
    Tally newTally = earlier.newBuild();
    List<String> reasons = new ArrayList<>();
    for (ObservedRun run : newRuns) {
      Verdict verdict =
          verdict(
              run,
              step ->
                  failpointSite(step).stream()
                      .allMatch(successors.getOrDefault(step.id(), List.of())::contains));
      if (verdict instanceof Verdict.Valid && run.work() < requiredWork()) {
        String reason =
            "%d operations succeeded, but the old build failed after %d"
                .formatted(run.work(), requiredWork());
        if (stretch < MAX_STRETCH) {
          reasons.add(reason);
          continue; // The next runs are longer, so this one says nothing about the build.
        }
        verdict = Verdict.unknown(reason);
      }
      newTally = tallyWithRun(newTally, run, verdict);
      if (verdict instanceof Verdict.Unknown(String reason)) {
        reasons.add(reason);
      } else if (verdict instanceof Verdict.Valid) {
        run.effectiveSteps().stream()
            .flatMap(step -> failpointSite(step).stream())
            .forEach(site -> passesBySite.computeIfPresent(site, (_, passes) -> passes + 1));
      }
    }
    return new FailureRates(
        hasOldBuild || runsToFifthFailure > 0 ? Optional.of(oldTally) : Optional.empty(),
        runsToFifthFailure,
        newTally,
        passesBySite,
        reasons,
        misbehavior.or(newEvidence::describeUnshownProperty));
  }

  private static Tally tallyWithRun(Tally tally, ObservedRun run, Verdict verdict) {
    return tally.plus(run.hasFailed(), verdict, run.kinds());
  }

  /**
   * Returns the ids of the steps that took effect, or that another stands in for. Timing decides
   * whether a call fault finds its call, and which one that is. Any of the same kind on the same
   * link is therefore as good.
   */
  static List<String> coveredSteps(FaultPlan plan, List<FaultStep> effective) {
    return plan.steps().stream()
        .filter(step ->
            effective.stream()
                .anyMatch(other ->
                    other.id().equals(step.id())
                        || (step.fault().kind().isCallFault()
                            && step.fault().kind().equals(other.fault().kind())
                            && step.fault().target().equals(other.fault().target()))))
        .map(FaultStep::id)
        .toList();
  }

  /**
   * Returns the run's verdict, or UNKNOWN if it is VALID but lacks a part of every trigger. A run
   * that lacks only faults that a failure did not have either is VALID.
   */
  private Verdict verdict(ObservedRun run, Predicate<FaultStep> targetsExpectedSite) {
    List<String> effective =
        coveredSteps(plan, run.effectiveSteps().stream().filter(targetsExpectedSite).toList());
    List<Trigger> comparable =
        triggers.stream()
            .filter(trigger -> trigger.unusedFaults().containsAll(run.missedFaults()))
            .toList();
    Verdict verdict =
        run.missedFaults().isEmpty() || comparable.isEmpty() ? run.verdict() : Verdict.valid();
    List<String> missing =
        comparable.stream()
            .map(trigger -> trigger.steps().stream().filter(id -> !effective.contains(id)).toList())
            .min(Comparator.comparingInt(List::size))
            .orElse(List.of());
    return missing.isEmpty() || !(verdict instanceof Verdict.Valid)
        ? verdict
        : Verdict.unknown(
            "fault %s preceded the old build's failure, but did not take effect"
                .formatted(missing.getFirst()));
  }
}

package dev.faultline.harness.hunt;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.DiskLosses;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.HistoryLines;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.run.worker.WorkerLostException;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.harness.simulation.sites.SiteCount;
import dev.faultline.results.FindingKind;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.SeriesEvidence;
import dev.faultline.results.series.Identity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * A finished run of a hunt.
 *
 * @param number the run's number, starting at 1; 0 if it repeats a run from an earlier hunt
 * @param generatedOptions its options in addition to the common ones, including its seed
 * @param run its result
 * @param storedDirectory its directory; empty if it was not stored and must be repeated to be
 *     inspected
 * @param baselineOutcome a sentence on the outcome of the baseline version with the same seed;
 *     empty if it was not compared
 * @param exercised its workload and faults
 * @param triage which of its violations are accepted
 * @param isAfterGap whether an earlier run was abandoned, so that the hunt must resume before this
 *     one
 * @param parts the parts of the planner that made it; see {@link RunPlan}
 */
public record HuntedRun(
    long number,
    SequencedMap<ScenarioKey<?>, String> generatedOptions,
    SimulatedRun run,
    Optional<Path> storedDirectory,
    Optional<String> baselineOutcome,
    ExercisedCounts exercised,
    Triage triage,
    boolean isAfterGap,
    List<String> parts) {

  /** About this many calls take as much CPU time as one event of a history. */
  private static final int CALLS_PER_EVENT = 4;

  /** The stored name of the determinism check, which is part of the kind of its finding. */
  private static final String DETERMINISM_CHECKER = "repetition";

  /** Creates a run that was not stored. */
  public HuntedRun(
      long number, SequencedMap<ScenarioKey<?>, String> generatedOptions, SimulatedRun run) {
    this(
        number,
        generatedOptions,
        run,
        Optional.empty(),
        Optional.empty(),
        ExercisedCounts.EMPTY,
        Triage.NONE,
        false,
        List.of());
  }

  HuntedRun storedIn(Optional<Path> directory, Optional<String> baselineSummary) {
    return new HuntedRun(
        number,
        generatedOptions,
        run,
        directory,
        baselineSummary,
        exercised,
        triage,
        isAfterGap,
        parts);
  }

  HuntedRun with(ExercisedCounts newExercised, Triage newTriage) {
    return new HuntedRun(
        number,
        generatedOptions,
        run,
        storedDirectory,
        baselineOutcome,
        newExercised,
        newTriage,
        isAfterGap,
        parts);
  }

  HuntedRun plannedBy(List<String> newParts) {
    return new HuntedRun(
        number,
        generatedOptions,
        run,
        storedDirectory,
        baselineOutcome,
        exercised,
        triage,
        isAfterGap,
        newParts);
  }

  /**
   * Estimates the run's work by the events in its history, and its nodes' sends and calls on files.
   * Unlike a time, that is the same on every machine.
   */
  long cost() {
    long calls = run.sites().stream().mapToLong(SiteCount::total).sum();
    return run.history().size() + calls / CALLS_PER_EVENT;
  }

  HuntedRun afterGap() {
    return new HuntedRun(
        number,
        generatedOptions,
        run,
        storedDirectory,
        baselineOutcome,
        exercised,
        triage,
        true,
        parts);
  }

  /**
   * Returns what this run has tested. A repeated run has options of its own, and a run with a
   * finding is reported as that, so neither counts.
   */
  SeriesEvidence evidence() {
    SeriesEvidence evidence = SeriesEvidence.of(run.history(), run.results());
    return number > 0 && (run.foundNothing() || triage.isAccepted())
        ? evidence
        : evidence.uncounted();
  }

  /** Returns whether this run has a violation that the user has not accepted. */
  boolean hasUnacceptedViolation() {
    return run.verdict() instanceof Verdict.Invalid && !triage.isAccepted();
  }

  /**
   * Returns a run whose cluster failed to start. Simulated machines have no faults before the
   * clients start, so this counts as a violation. For an unmodified server, which was not written
   * for the simulator, the verdict is unknown instead.
   */
  static HuntedRun failedToStart(
      long number,
      SequencedMap<ScenarioKey<?>, String> generatedOptions,
      EnvironmentException cause,
      boolean isUnmodifiedServer) {
    CheckResult result =
        new CheckResult(
            "start",
            isUnmodifiedServer ? Verdict.unknown("the cluster did not come up") : Verdict.invalid(),
            "the cluster did not come up: "
                + cause.what()
                + ": "
                + cause
                    .remedy()
                    .lines()
                    .filter(line -> !line.isBlank())
                    .reduce("", (_, last) -> last)
                    .strip(),
            List.of(),
            new Json.Obj(Map.of()),
            0,
            0);
    return withoutHistory(number, generatedOptions, result);
  }

  /** Returns a run whose worker died. It may have had a violation, so its verdict is unknown. */
  static HuntedRun lost(
      long number,
      SequencedMap<ScenarioKey<?>, String> generatedOptions,
      WorkerLostException cause) {
    return withoutHistory(
        number,
        generatedOptions,
        new CheckResult(
            "worker",
            Verdict.unknown("its worker process died"),
            "the run was lost: " + cause.what(),
            List.of(),
            new Json.Obj(Map.of()),
            0,
            0));
  }

  private static HuntedRun withoutHistory(
      long number, SequencedMap<ScenarioKey<?>, String> generatedOptions, CheckResult result) {
    return new HuntedRun(
        number,
        generatedOptions,
        new SimulatedRun(
            new HistoryBuilder().build(),
            List.of(result),
            result.verdict(),
            0,
            0,
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            Map.of(),
            List.of()));
  }

  /**
   * Returns this run, with a nondeterminism result added if its history differs from that of {@code
   * rerun}, which had the same seed.
   */
  HuntedRun withDeterminismCheck(SimulatedRun rerun) {
    History first = run.history();
    History second = rerun.history();
    int commonPrefix = 0;
    while (commonPrefix < Math.min(first.size(), second.size())
        && isSameEvent(first.event(commonPrefix), second.event(commonPrefix))) {
      commonPrefix++;
    }
    if (commonPrefix == first.size() && commonPrefix == second.size()) {
      return this;
    }
    Verdict unknown = Verdict.unknown("its seed does not repeat it");
    List<CheckResult> results = new ArrayList<>(run.results());
    results.addFirst(
        new CheckResult(
            DETERMINISM_CHECKER,
            unknown,
            "a run was made twice with one seed, and differs from event " + commonPrefix + " on",
            List.of(),
            new Json.Obj(Map.of()),
            0,
            0));
    return new HuntedRun(
        number,
        generatedOptions,
        new SimulatedRun(
            first,
            results,
            run.foundNothing() ? unknown : run.verdict(),
            run.virtualNanos(),
            run.events(),
            run.coveragePoints(),
            run.coveragePairs(),
            run.closestApproaches(),
            run.metrics(),
            run.sites()),
        storedDirectory,
        baselineOutcome,
        exercised,
        triage,
        isAfterGap,
        parts);
  }

  /**
   * Returns whether this run was generated independently, that is, neither repeats nor branches
   * from another run.
   */
  boolean isIndependent() {
    return number > 0 && !generatedOptions.containsKey(SimulatorFaultOptions.BRANCH);
  }

  /** Returns all its violations, accepted or not. */
  public List<Identity> symptoms() {
    return triage.all();
  }

  /** Returns the recipe that generated it; empty if it was derived from another run. */
  public Optional<String> recipe() {
    return parts.stream()
        .findFirst()
        .filter(part ->
            isIndependent()
                && !part.equals(CrashPointSearch.PART)
                && !part.equals(CrashPointSearch.SINGLE_PART));
  }

  /** Returns the run's finding, in one sentence. */
  public String summary() {
    CheckResult result = worstResult();
    if (Property.areListedIn(result) && run.verdict() instanceof Verdict.Unknown(String reason)) {
      return reason;
    }

    // A summary describes the checker's first violation, which may be an accepted one.
    return unacceptedKind()
        .filter(kind -> !kind.equals(FindingKinds.of(result)))
        .map(FindingKind::title)
        .orElse(result.summary());
  }

  /** Returns the name of the checker that reported the finding. */
  public String checker() {
    return worstResult().displayName();
  }

  /**
   * Returns the kind of the finding, which omits details that vary between runs, such as keys and
   * types of writes. Two runs with the same kind most likely show the same bug.
   */
  public String kind() {
    return unacceptedKind().orElseGet(() -> FindingKinds.of(worstResult())).toString();
  }

  private Optional<FindingKind> unacceptedKind() {
    return triage.firstUnaccepted().map(Identity::kind);
  }

  /** Returns the result of the checker whose finding this run is reported under. */
  private CheckResult worstResult() {
    if (run.verdict() instanceof Verdict.Unknown) {
      Optional<Property> first = RunProperties.of(run.results()).notShown().stream().findFirst();
      return run.results().stream()
          .filter(result -> first.stream().allMatch(Property.allIn(result)::contains))
          .findFirst()
          .orElseThrow();
    }
    return run.results().stream()
        .filter(result -> result.verdict().getClass() == run.verdict().getClass())
        .filter(result ->
            unacceptedKind().stream().allMatch(FindingKinds.allIn(List.of(result))::contains))
        .findFirst()
        .orElseGet(() ->
            run.results().stream()
                .filter(result -> !(result.verdict() instanceof Verdict.Valid))
                .findFirst()
                .orElse(run.results().getFirst()));
  }

  /** A worker sends its history as text, from which a number may be read back as another type. */
  private static boolean isSameEvent(Event first, Event second) {
    return first.equals(second) || line(first).equals(line(second));
  }

  private static String line(Event event) {
    StringBuilder line = new StringBuilder();
    HistoryLines.append(line, 0, event);
    return line.toString();
  }

  /** Returns what power losses did before its violation. */
  DiskLosses diskLosses() {
    return DiskLosses.beforeViolation(run.history(), run.results());
  }
}

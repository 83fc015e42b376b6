package dev.faultline.harness.hunt;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.stats.StatsChecker;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.SimulatorFaultOptions;
import dev.faultline.results.FindingKind;
import dev.faultline.results.SeriesEvidence;
import dev.faultline.results.campaign.CampaignFinding.Identity;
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
 * @param drawn its options in addition to the common ones, including its seed
 * @param run its result
 * @param kept its directory; empty if it was not stored and must be repeated to be inspected
 * @param beside a sentence on the outcome of the baseline version with the same seed; empty if it
 *     was not compared
 * @param exercised its workload and faults
 * @param triage which of its violations are accepted
 */
public record HuntedRun(
    long number,
    SequencedMap<ScenarioKey<?>, String> drawn,
    SimulatedRun run,
    Optional<Path> kept,
    Optional<String> beside,
    Exercised exercised,
    Triage triage) {

  /** Creates a run that was not stored. */
  public HuntedRun(long number, SequencedMap<ScenarioKey<?>, String> drawn, SimulatedRun run) {
    this(number, drawn, run, Optional.empty(), Optional.empty(), Exercised.NOTHING, Triage.NONE);
  }

  HuntedRun keptIn(Optional<Path> directory, Optional<String> otherRelease) {
    return new HuntedRun(number, drawn, run, directory, otherRelease, exercised, triage);
  }

  HuntedRun with(Exercised tried, Triage violations) {
    return new HuntedRun(number, drawn, run, kept, beside, tried, violations);
  }

  /**
   * Returns what this run has tested. A repeated run has options of its own, and a run with a
   * finding is reported as that, so neither counts.
   */
  SeriesEvidence evidence() {
    return number > 0 && (run.foundNothing() || triage.isAccepted())
        ? SeriesEvidence.of(run.history(), run.results())
        : SeriesEvidence.NONE;
  }

  /** Returns whether this run has a violation that the user has not accepted. */
  boolean hasOpenViolation() {
    return run.verdict() instanceof Verdict.Invalid && !triage.isAccepted();
  }

  /**
   * Returns a run whose cluster failed to start. Simulated machines have no faults before the
   * clients start, so this counts as a violation. For an unmodified server, which was not written
   * for the simulator, the verdict is unknown instead.
   */
  static HuntedRun neverReady(
      long number,
      SequencedMap<ScenarioKey<?>, String> drawn,
      EnvironmentException why,
      boolean isUnmodified) {
    CheckResult result =
        new CheckResult(
            "start",
            isUnmodified ? Verdict.unknown("the cluster did not come up") : Verdict.invalid(),
            "the cluster did not come up: "
                + why.what()
                + ": "
                + why.remedy()
                    .lines()
                    .filter(line -> !line.isBlank())
                    .reduce("", (unused, last) -> last)
                    .strip(),
            List.of(),
            new Json.Obj(Map.of()),
            0,
            0);
    return new HuntedRun(
        number,
        drawn,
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
   * again}, which had the same seed.
   */
  HuntedRun comparedWith(SimulatedRun again) {
    History first = run.history();
    History second = again.history();
    int same = 0;
    while (same < Math.min(first.size(), second.size())
        && first.event(same).equals(second.event(same))) {
      same++;
    }
    if (same == first.size() && same == second.size()) {
      return this;
    }
    Verdict unknown = Verdict.unknown("its seed does not repeat it");
    List<CheckResult> results = new ArrayList<>(run.results());
    results.addFirst(
        new CheckResult(
            "repetition",
            unknown,
            "a run was made twice with one seed, and differs from event " + same + " on",
            List.of(),
            new Json.Obj(Map.of()),
            0,
            0));
    return new HuntedRun(
        number,
        drawn,
        new SimulatedRun(
            first,
            results,
            run.foundNothing() ? unknown : run.verdict(),
            run.virtualNanos(),
            run.events(),
            run.moments(),
            run.combinations(),
            run.nearest(),
            run.figures(),
            run.sites()),
        kept,
        beside,
        exercised,
        triage);
  }

  /**
   * Returns whether this run was generated independently, that is, neither repeats nor branches
   * from another run.
   */
  boolean isFresh() {
    return number > 0 && !drawn.containsKey(SimulatorFaultOptions.BRANCH);
  }

  /** Returns the run's finding, in one sentence. */
  public String summary() {
    CheckResult result = worst();
    // A summary describes the checker's first violation, which may be an accepted one.
    return openKind()
        .filter(kind -> !kind.equals(FindingKind.of(result)))
        .map(FindingKind::title)
        .orElse(result.summary());
  }

  /** Returns the name of the checker that reported the finding. */
  public String checker() {
    return worst().displayName();
  }

  /**
   * Returns the kind of the finding, which omits details that vary between runs, such as keys and
   * types of writes. Two runs with the same kind most likely show the same bug.
   */
  public String kind() {
    return openKind().orElseGet(() -> FindingKind.of(worst())).toString();
  }

  private Optional<FindingKind> openKind() {
    return triage.open().map(Identity::kind);
  }

  private CheckResult worst() {
    return run.results().stream()
        .filter(result -> !result.checker().equals(StatsChecker.NAME))
        .filter(result -> result.verdict().getClass() == run.verdict().getClass())
        .filter(
            result -> openKind().stream().allMatch(FindingKind.allIn(List.of(result))::contains))
        .findFirst()
        .orElseGet(() ->
            run.results().stream()
                .filter(result -> !(result.verdict() instanceof Verdict.Valid))
                .findFirst()
                .orElse(run.results().getFirst()));
  }
}

package dev.faultline.harness.hunt;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.run.RunRequest;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.harness.scenario.ScenarioKey;
import dev.faultline.harness.scenario.WorldOptions;
import dev.faultline.results.FindingKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;

/**
 * A run that a hunt has made.
 *
 * @param number which of the hunt's runs it is, from 1; 0 if it repeats one of an earlier hunt
 * @param drawn the options that it has beside those of all runs, its seed among them
 * @param run how it went
 * @param kept the directory that it has left; empty if it has to be made again to be seen
 * @param beside how another release did with the same seed, in a sentence; empty if none was asked
 * @param exercised its workload and faults
 */
public record HuntedRun(
    long number,
    SequencedMap<ScenarioKey<?>, String> drawn,
    SimulatedRun run,
    Optional<Path> kept,
    Optional<String> beside,
    Exercised exercised) {

  /** Makes one that has left nothing. */
  public HuntedRun(long number, SequencedMap<ScenarioKey<?>, String> drawn, SimulatedRun run) {
    this(number, drawn, run, Optional.empty(), Optional.empty(), Exercised.NOTHING);
  }

  HuntedRun keptIn(Optional<Path> directory, Optional<String> otherRelease) {
    return new HuntedRun(number, drawn, run, directory, otherRelease, exercised);
  }

  HuntedRun of(RunRequest request) {
    return new HuntedRun(number, drawn, run, kept, beside, Exercised.by(request));
  }

  /**
   * Says how {@code other}, the run of {@code release} with the same seed, went beside this one.
   */
  String beside(String release, HuntedRun other) {
    if (other.run.verdict() instanceof Verdict.Valid) {
      return release + " passes with the same seed, so the bug may be new";
    }
    return other.run.verdict() instanceof Verdict.Invalid && other.kind().equals(kind())
        ? "not a regression: " + release + " has the same violation with this seed"
        : release + " has a different result with this seed: " + other.summary();
  }

  /**
   * Returns a run whose cluster did not come up. The machines are made up and do nothing wrong
   * before clients begin: it is the system's own doing, unless it was not made for them.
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
            Map.of()));
  }

  /** Returns this run with what is to be said if {@code again}, of the same seed, differs. */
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
            run.verdict() instanceof Verdict.Valid ? unknown : run.verdict(),
            run.virtualNanos(),
            run.events(),
            run.moments(),
            run.combinations(),
            run.nearest(),
            run.figures()),
        kept,
        beside,
        exercised);
  }

  /** Tells whether it was drawn like any other: it repeats none, and begins like none. */
  boolean isFresh() {
    return number > 0 && !drawn.containsKey(WorldOptions.BRANCH);
  }

  /** Returns what it found, in a sentence. */
  public String summary() {
    return worst().summary();
  }

  /** Returns the name of the checker that found it. */
  public String checker() {
    return worst().displayName();
  }

  /**
   * Returns what it found without what differs from run to run, such as names of keys and kinds of
   * writes: two runs with the same kind of finding most likely show the same bug.
   */
  public String kind() {
    return FindingKind.of(worst()).toString();
  }

  private CheckResult worst() {
    return run.results().stream()
        .filter(result -> result.verdict().getClass() == run.verdict().getClass())
        .findFirst()
        .orElseGet(() ->
            run.results().stream()
                .filter(result -> !(result.verdict() instanceof Verdict.Valid))
                .findFirst()
                .orElse(run.results().getFirst()));
  }
}

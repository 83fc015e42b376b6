package dev.faultline.results;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.recovery.RecoveryChecker;
import dev.faultline.results.compat.StoredNames;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The evidence that a series of runs has gathered, and the rule by which a series passes. Random
 * faults can leave a single run inconclusive, so the verdict of a hunt or campaign depends on all
 * its runs. Immutable.
 *
 * @param conclusive the number of runs in which every check had evidence
 * @param faults the kinds of fault that took effect in those runs
 * @param inconclusive the number of runs that tested too little
 * @param reason why the first of those was inconclusive; empty if there is none
 */
public record SeriesEvidence(
    long conclusive,
    List<String> faults,
    @JsonProperty(value = StoredNames.INCONCLUSIVE, required = true) long inconclusive,
    String reason) {

  public static final SeriesEvidence NONE = new SeriesEvidence(0, List.of(), 0, "");

  /**
   * Returns what one run has tested. A violation does not make a run conclusive, because it may be
   * an accepted one that kept the run from testing anything else. Only the recovery may then go
   * unchecked, as it does after every crash.
   */
  public static SeriesEvidence of(History history, List<CheckResult> results) {
    boolean hasViolation =
        results.stream().anyMatch(result -> result.verdict() instanceof Verdict.Invalid);
    for (CheckResult result : results) {
      if (result.verdict() instanceof Verdict.Unknown(String unknownReason)
          && !(hasViolation && result.checker().equals(RecoveryChecker.NAME))) {
        return new SeriesEvidence(0, List.of(), 1, unknownReason);
      }
    }
    List<String> effective =
        FaultWindows.of(history).windows().stream()
            .filter(fault -> fault.effect() == FaultWindow.Effect.EFFECTIVE)
            .map(FaultWindow::fault)
            .distinct()
            .sorted()
            .toList();
    return new SeriesEvidence(1, effective, 0, "");
  }

  /** Returns the evidence of both series together. */
  public SeriesEvidence merge(SeriesEvidence other) {
    return new SeriesEvidence(
        conclusive + other.conclusive,
        Stream.concat(faults.stream(), other.faults.stream()).distinct().sorted().toList(),
        inconclusive + other.inconclusive,
        reason.isEmpty() ? other.reason : reason);
  }

  /** Describes what the series must still test before it can pass; empty if nothing is missing. */
  public Optional<String> describeGap(List<String> requestedFaults) {
    if (conclusive == 0) {
      return Optional.of(
          inconclusive == 0
              ? "no run finished in time; raise --time-limit, or shorten the runs with --duration"
              : "no run was conclusive: " + reason);
    }
    return requestedFaults.stream()
        .filter(kind -> !faults.contains(kind))
        .findFirst()
        .map(kind -> "no conclusive run had the fault " + kind + "; raise --duration");
  }

  /**
   * Returns the verdict of a series: that of its worst run, and UNKNOWN at best if it has a gap.
   *
   * @param runs the codes of the runs that were neither replaced nor accepted
   */
  public static ExitCode verdict(Collection<ExitCode> runs, boolean hasGap) {
    return ExitCode.worst(
        List.of(ExitCode.worst(runs), hasGap ? ExitCode.UNKNOWN : ExitCode.VALID));
  }
}

package dev.faultline.results.compare;

import dev.faultline.checkers.Times;
import dev.faultline.results.RunSummary.HarnessHealth;
import dev.faultline.results.compare.ComparedRun.Checked;
import dev.faultline.results.text.ScreenText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Selects the rounds that are valid for comparing speed: those in which the harness ran on time for
 * every system. A scheduling lag of a second or more means that the machine was overloaded, so the
 * clients' measurements do not reflect the system. Such a round is excluded for all systems, so
 * that they are still compared under the same faults. If fewer than two rounds would remain, all
 * are used. They can then reveal a difference that exceeds the effect of the overload, but cannot
 * show that there is none.
 */
final class OverloadedRoundFilter {

  /** The maximum scheduling lag of each overloaded round, in nanoseconds. */
  private final Map<Integer, Long> lagNanosByRound = new TreeMap<>();

  private final int roundCount;

  OverloadedRoundFilter(List<ComparedRun> runs) {
    this.roundCount = (int) runs.stream().map(ComparedRun::round).distinct().count();
    for (ComparedRun run : runs) {
      if (run instanceof Checked checked) {
        HarnessHealth harness = checked.summary().harness();
        if (harness.starved()) {
          lagNanosByRound.merge(run.round(), harness.loopLatenessMaxNanos(), Math::max);
        }
      }
    }
  }

  /**
   * Reports whether overload left fewer than two valid rounds, so that only large differences can
   * be detected.
   */
  boolean hasTooFewValidRounds() {
    return !lagNanosByRound.isEmpty() && roundCount - lagNanosByRound.size() < 2;
  }

  /** Returns those of {@code runs} that are used to compare speed. */
  List<Checked> usableRuns(List<ComparedRun> runs) {
    return runs.stream()
        .filter(run -> hasTooFewValidRounds() || !lagNanosByRound.containsKey(run.round()))
        .filter(Checked.class::isInstance)
        .map(Checked.class::cast)
        .toList();
  }

  /**
   * Returns a sentence about how overload affected the comparison, or empty if no round was
   * overloaded.
   */
  Optional<String> overloadWarning() {
    if (lagNanosByRound.isEmpty()) {
      return Optional.empty();
    }
    long maxLagNanos = lagNanosByRound.values().stream().mapToLong(Long::longValue).max().orElse(0);
    String overloadClause =
        "the machine was overloaded (scheduling lag of up to %s)."
            .formatted(Times.duration(maxLagNanos));
    if (hasTooFewValidRounds()) {
      return Optional.of("Only large differences in speed can be detected: " + overloadClause);
    }
    String numbers =
        ScreenText.joinWithAnd(lagNanosByRound.keySet().stream().map(String::valueOf).toList());
    String subject =
        lagNanosByRound.size() == 1 ? "Round " + numbers + " is" : "Rounds " + numbers + " are";
    return Optional.of(subject + " excluded from the speed comparison: " + overloadClause);
  }
}

package dev.faultline.results.compare;

import dev.faultline.results.RunSummary.HarnessHealth;
import dev.faultline.results.compare.ComparedRun.Judged;
import dev.faultline.results.text.NumberText;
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
final class PunctualRounds {

  /** The maximum scheduling lag of each overloaded round, in nanoseconds. */
  private final Map<Integer, Long> late = new TreeMap<>();

  private final int rounds;

  PunctualRounds(List<ComparedRun> runs) {
    this.rounds = (int) runs.stream().map(ComparedRun::round).distinct().count();
    for (ComparedRun run : runs) {
      if (run instanceof Judged judged) {
        HarnessHealth harness = judged.summary().harness();
        if (harness.starved()) {
          late.merge(run.round(), harness.loopLatenessMaxNanos(), Math::max);
        }
      }
    }
  }

  /**
   * Reports whether overload left fewer than two valid rounds, so that only large differences can
   * be detected.
   */
  boolean onlyGreatDifferencesShow() {
    return !late.isEmpty() && rounds - late.size() < 2;
  }

  /** Returns those of {@code runs} that are used to compare speed. */
  List<Judged> evidence(List<ComparedRun> runs) {
    return runs.stream()
        .filter(run -> onlyGreatDifferencesShow() || !late.containsKey(run.round()))
        .filter(Judged.class::isInstance)
        .map(Judged.class::cast)
        .toList();
  }

  /**
   * Returns a sentence about how overload affected the comparison, or empty if no round was
   * overloaded.
   */
  Optional<String> sentence() {
    if (late.isEmpty()) {
      return Optional.empty();
    }
    long latest = late.values().stream().mapToLong(Long::longValue).max().orElse(0);
    String busy =
        "the machine was overloaded (scheduling lag of up to %s)."
            .formatted(NumberText.duration(latest));
    if (onlyGreatDifferencesShow()) {
      return Optional.of("Only large differences in speed can be detected: " + busy);
    }
    String numbers = ScreenText.listed(late.keySet().stream().map(String::valueOf).toList());
    String which = late.size() == 1 ? "Round " + numbers + " is" : "Rounds " + numbers + " are";
    return Optional.of(which + " excluded from the speed comparison: " + busy);
  }
}

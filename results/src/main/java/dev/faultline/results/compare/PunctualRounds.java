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
 * Finds the rounds that tell anything of speed: those in which the harness itself was on time in
 * the runs of all systems. Where it was late by a second or more, the machine had no time for its
 * clients, and what they measured is not the system's. A round is left out for all, so that the
 * faults that the systems are compared by stay the same. Where fewer than two rounds would be left,
 * all count: they can still show a difference that is greater than what a busy machine does, but
 * not that there is none.
 */
final class PunctualRounds {

  /** By how much the harness was late, by round. */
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

  /** Tells whether the machine was too busy, nearly always, to show that there is no difference. */
  boolean onlyGreatDifferencesShow() {
    return !late.isEmpty() && rounds - late.size() < 2;
  }

  /** Returns those of {@code runs} that are evidence of speed. */
  List<Judged> evidence(List<ComparedRun> runs) {
    return runs.stream()
        .filter(run -> onlyGreatDifferencesShow() || !late.containsKey(run.round()))
        .filter(Judged.class::isInstance)
        .map(Judged.class::cast)
        .toList();
  }

  /** Returns which rounds are left out, in a sentence; empty if none is. */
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

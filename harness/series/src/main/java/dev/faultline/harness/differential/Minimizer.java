package dev.faultline.harness.differential;

import dev.faultline.harness.EnvironmentException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Greedily applies {@link Reductions} to mismatches. Not thread-safe. */
final class Minimizer {

  private final Trials trials;
  private final int batchSize;

  /** One cause often has several symptoms, which are reduced in the same way. */
  private final Map<List<Step>, Trial> cache = new LinkedHashMap<>();

  Minimizer(Trials trials, int batchSize) {
    this.trials = trials;
    this.batchSize = batchSize;
  }

  /**
   * Returns the simplest mismatch found while {@code hasTime} holds. Its signature covers that of
   * {@code original}.
   */
  Mismatch minimize(Mismatch original, BooleanSupplier hasTime)
      throws EnvironmentException, IOException {
    // Unless they have to wait, the shortcuts take milliseconds.
    boolean isQuick = batchSize == 1 && !original.mayDependOnTiming();
    Mismatch best =
        reduce(original, Reductions::shortcuts, () -> isQuick || hasTime.getAsBoolean());
    while (true) {
      for (int length = Math.max(1, best.evidence().size() / 3); length > 0; length /= 2) {
        int removed = length;
        best = reduce(best, reductions -> reductions.withoutSteps(removed), hasTime);
      }
      Mismatch before = best;
      best = reduce(best, Reductions::withSimplerRequest, hasTime);
      if (best.equals(before)) {
        return best;
      }
    }
  }

  /** Makes one pass over the candidates, which are proposed anew after each success. */
  private Mismatch reduce(
      Mismatch start, Function<Reductions, List<List<Step>>> proposer, BooleanSupplier hasTime)
      throws EnvironmentException, IOException {
    Mismatch best = start;
    List<List<Step>> candidates = proposer.apply(new Reductions(best));
    for (int i = 0; i < candidates.size(); ) {
      if (!cache.containsKey(candidates.get(i)) && hasTime.getAsBoolean()) {
        trials
            .execute(
                candidates.stream()
                    .skip(i)
                    .filter(each -> !cache.containsKey(each))
                    .limit(batchSize)
                    .toList(),
                WatchTimeouts.SHORT)
            .forEach(trial -> cache.put(trial.steps(), trial));
      }
      Optional<Mismatch> simpler =
          Optional.ofNullable(cache.get(candidates.get(i))).flatMap(best::findIn);
      if (simpler.isPresent()) {
        best = simpler.get();
        candidates = proposer.apply(new Reductions(best));
      } else {
        i++;
      }
    }
    return best;
  }
}

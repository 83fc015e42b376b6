package dev.faultline.harness.hunt;

import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.random.RandomGenerator;

/**
 * Plans the faults of a run, with the timings and load that they need. Each generated run has
 * exactly one recipe.
 *
 * @param weight returns its weight for a run that has only default options; 0 if it does not suit
 */
record Recipe(
    String name, ToDoubleFunction<RunDraft> weight, BiConsumer<RunDraft, RandomGenerator> plan) {

  /** Creates a recipe with the weight that {@link Weights} has for its name. */
  static Recipe of(
      String name, Predicate<RunDraft> suits, BiConsumer<RunDraft, RandomGenerator> plan) {
    return new Recipe(name, run -> suits.test(run) ? run.weights().of(name) : 0, plan);
  }
}

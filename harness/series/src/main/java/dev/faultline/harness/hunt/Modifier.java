package dev.faultline.harness.hunt;

/**
 * Changes one dimension of a run, such as its workload or its load. It may read the run's options,
 * but does not consult other parts. To add one, list it in {@link ScenarioGenerator}, and give it a
 * probability in {@code planner.properties} for {@link RunDraft#draws}.
 *
 * <p>It must take its random numbers from its own stream ({@link RunDraft#random}), so that it does
 * not change what other parts choose.
 */
@FunctionalInterface
interface Modifier {
  void apply(RunDraft run);
}

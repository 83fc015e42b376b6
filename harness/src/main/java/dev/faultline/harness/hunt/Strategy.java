package dev.faultline.harness.hunt;

/**
 * One step in generating the options of a run. To add a kind of fault to hunts, implement this
 * interface and list it in {@link ScenarioGenerator#strategies}.
 *
 * <p>A strategy must take its random numbers from its own stream ({@link RunDraft#random}), so that
 * it does not change what other strategies choose.
 */
@FunctionalInterface
interface Strategy {

  /** Changes the options of the next run. */
  void apply(RunDraft run);
}

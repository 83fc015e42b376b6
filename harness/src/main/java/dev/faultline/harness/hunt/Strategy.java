package dev.faultline.harness.hunt;

/**
 * One step in generating the options of a run. To add a kind of fault to hunts, or a search that
 * learns from earlier runs, implement this interface and list it in {@link
 * ScenarioGenerator#strategies}.
 *
 * <p>A strategy must take its random numbers from its own stream ({@link RunDraft#random}), so that
 * it does not change what other strategies choose.
 */
@FunctionalInterface
interface Strategy {

  /** Changes the options of the next run. */
  void apply(RunDraft run);

  /**
   * Receives each finished run, in order. Runs of unmodified programs never overlap, so this is
   * called before the next run is generated. Runs of in-process systems are generated concurrently,
   * and a strategy that learns must leave them alone.
   */
  default void learn(HuntedRun run) {}
}

package dev.faultline.harness.nemesis;

import dev.faultline.harness.Seed;
import java.util.List;
import java.util.function.Predicate;

/**
 * Determines what happens to a node's data and program before a fault restarts it.
 *
 * @param wipesData whether a node that a fault has crashed loses all of its data
 * @param seed chooses the files and bytes that are corrupted
 * @param corruptible selects the files that may be corrupted, by their relative paths
 * @param upgradable the nodes whose version the run's upgrade changes; empty if it has none
 */
public record RestartSettings(
    boolean wipesData, Seed seed, Predicate<String> corruptible, List<String> upgradable) {
  /** Nodes keep their data, and any file may be corrupted. */
  public static final RestartSettings DEFAULT =
      new RestartSettings(false, new Seed(0), file -> true, List.of());

  public RestartSettings {
    upgradable = List.copyOf(upgradable);
  }
}

package dev.faultline.harness.hunt;

import dev.faultline.harness.Seed;
import dev.faultline.harness.scenario.GivenOptions;
import java.util.Optional;

/** Derives a run from the earlier runs of a hunt. */
record Mutator(String name, Derivation derivation) {

  /** Chooses the options of the run at a position; empty if another part is to plan it. */
  interface Derivation {
    Optional<GivenOptions> derive(long position, Seed seed);
  }
}

package dev.faultline.harness.run;

import dev.faultline.harness.Seed;
import dev.faultline.harness.hunt.Hunt;
import dev.faultline.harness.hunt.HuntedRun;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A hunt that a test can wait for, and that is the same each time. */
final class ShortHunt {

  private ShortHunt() {}

  /**
   * Hunts until something is found, for so many runs at most.
   *
   * @param options what all runs have in common, by the names that users write
   */
  static List<HuntedRun> of(int most, Map<String, String> options) throws Exception {
    Map<ScenarioKey<?>, String> known = new HashMap<>();
    options.forEach((name, value) -> known.put(Scenario.key(name).orElseThrow(), value));
    List<HuntedRun> runs = new ArrayList<>();
    new Hunt(
            GivenOptions.ofOptions(known),
            new Seed(5),
            new Hunt.Limits(Hunt.Limits.UNLIMITED, most, true),
            runs::add)
        .run(1);
    return runs;
  }
}

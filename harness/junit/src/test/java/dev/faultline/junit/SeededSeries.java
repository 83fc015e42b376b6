package dev.faultline.junit;

import java.util.List;
import java.util.Map;

/** Runs what a {@link ChaosTest} without a seed runs, but from a known first seed. */
public final class SeededSeries {
  private SeededSeries() {}

  public static Report run(Map<String, String> options) {
    ScenarioBuilder builder = new ScenarioBuilder();
    options.forEach(builder::option);
    return Faultline.run(builder, true, seed -> List.of());
  }
}

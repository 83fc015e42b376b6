package dev.faultline.results.series;

import dev.faultline.results.explain.Tally;
import java.util.Map;

/**
 * The runs that the test of a fix has made, so that a later command or night can continue it.
 *
 * @param runsToFifthFailure how many runs the old build took to fail five times; 0 until then
 * @param passesBySite the new build's passes at each call site to which a failpoint has moved
 * @param runsBySource how many runs each source of variations has made, so that none is repeated
 * @param stretch how many times as long the new build must run to do the old one's work
 */
public record FixProgress(
    Tally oldBuild,
    int runsToFifthFailure,
    Tally newBuild,
    Map<String, Integer> passesBySite,
    Map<String, Integer> runsBySource,
    double stretch) {
  public static final FixProgress NONE =
      new FixProgress(Tally.EMPTY, 0, Tally.EMPTY, Map.of(), Map.of(), 1);

  /** The source of the old build's runs. */
  public static final String OLD_BUILD = "old build";

  /** Returns only what is known about the old build. */
  public FixProgress withoutNewBuild() {
    Map<String, Integer> runs = Map.of(OLD_BUILD, runsBySource.getOrDefault(OLD_BUILD, 0));
    return new FixProgress(oldBuild, runsToFifthFailure, Tally.EMPTY, Map.of(), runs, 1);
  }
}

package dev.faultline.harness.confirm;

import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.vary.Candidate;
import java.util.List;
import java.util.Optional;

/**
 * Runs of the new build that can refute a fix, but do not count towards it: the failing runs
 * themselves, and variations of the run before it was minimized.
 *
 * <p>A minimized run barely reaches its bug. Its variations therefore pass after a change that only
 * raises a timeout or a limit, although the original run still fails.
 *
 * @param replays the failing runs, with the options of the new build
 * @param unminimized the variations of the original run; empty if it is the one being confirmed
 */
public record KnownFailures(List<Candidate> replays, Optional<Unminimized> unminimized) {

  static final KnownFailures NONE = new KnownFailures(List.of(), Optional.empty());

  private static final int REQUIRED_RUNS = 5;
  private static final int THOROUGH_RUNS = 20;

  /** The variations of the original run, and its options with the new build. */
  public record Unminimized(NearbyRuns nearbyRuns, GivenOptions options) {}

  /** Returns how many runs to make; more if there is time to be thorough. */
  int runs(boolean isThorough) {
    return unminimized.isEmpty()
        ? replays.size()
        : Math.max(replays.size(), isThorough ? THOROUGH_RUNS : REQUIRED_RUNS);
  }

  Candidate candidate(int number) {
    if (number < replays.size()) {
      return replays.get(number);
    }
    Unminimized original = unminimized.orElseThrow();
    return original.nearbyRuns().candidate(original.options(), number);
  }
}

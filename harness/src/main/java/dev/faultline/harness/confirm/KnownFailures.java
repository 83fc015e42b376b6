package dev.faultline.harness.confirm;

import dev.faultline.harness.vary.Candidate;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Runs of the new build that can refute a fix, but do not count towards it: exact replays of the
 * failures, and variations of the run before it was minimized.
 *
 * <p>A minimized run barely reaches its bug. Its variations therefore pass after a change that only
 * raises a timeout or a limit, although the original run still fails.
 */
public final class KnownFailures {

  static final KnownFailures NONE = new KnownFailures(List.of(), Optional.empty());

  private static final int REQUIRED_RUNS = 5;
  private static final int THOROUGH_RUNS = 20;

  private final List<Candidate> replays;
  private final Optional<IntFunction<Candidate>> variationsOfOriginal;

  private KnownFailures(List<Candidate> replays, Optional<Candidate> unminimized) {
    this.replays = replays;
    this.variationsOfOriginal = unminimized.map(KnownFailures::variationsOf);
  }

  private static IntFunction<Candidate> variationsOf(Candidate run) {
    NearbyRuns nearby = new NearbyRuns(run.scenario(), run.plan());
    return number -> nearby.candidate(run.options(), number);
  }

  /**
   * Returns the runs for a failure and its original, both with the options of the new build.
   *
   * @param unminimized empty if the failure was not minimized
   */
  public static KnownFailures of(Candidate failure, Optional<Candidate> unminimized) {
    return new KnownFailures(
        Stream.concat(unminimized.stream(), Stream.of(failure))
            .filter(Candidate::isSimulated)
            .toList(),
        unminimized);
  }

  /** Returns how many runs to make; more if there is time to be thorough. */
  int runs(boolean isThorough) {
    if (variationsOfOriginal.isEmpty()) {
      return replays.size();
    }
    return isThorough ? THOROUGH_RUNS : REQUIRED_RUNS;
  }

  Candidate candidate(int number) {
    if (number < replays.size()) {
      return replays.get(number);
    }
    return variationsOfOriginal.orElseThrow().apply(number);
  }
}

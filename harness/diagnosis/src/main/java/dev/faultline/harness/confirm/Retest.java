package dev.faultline.harness.confirm;

import dev.faultline.harness.vary.Candidate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Runs of the new build that count against a fix if they fail, but not towards it if they pass.
 *
 * @param description completes the sentence "the new build failed"
 * @param hasOtherWorkload whether a failure may be another bug, and so only makes the verdict
 *     UNKNOWN
 * @param thoroughRuns the number of runs if there is time for more than the required ones
 * @param candidates returns the run with a number
 */
public record Retest(
    String description,
    boolean hasOtherWorkload,
    int requiredRuns,
    int thoroughRuns,
    IntFunction<Candidate> candidates) {

  private Retest(
      String description, int requiredRuns, int thoroughRuns, IntFunction<Candidate> candidates) {
    this(description, /* hasOtherWorkload= */ false, requiredRuns, thoroughRuns, candidates);
  }

  /**
   * Returns the retests for a failure and its original, both with the options of the new build.
   *
   * @param unminimized empty if the failure was not minimized
   */
  public static List<Retest> allFor(Candidate failure, Optional<Candidate> unminimized) {
    List<Retest> retests = new ArrayList<>();
    if (failure.isSimulated()) {
      retests.add(replays(Stream.concat(unminimized.stream(), Stream.of(failure)).toList()));
      MovedFaults moved =
          new MovedFaults(unminimized.filter(Candidate::isSimulated).orElse(failure));
      retests.add(movedFaults(moved));
      retests.add(lostNames(moved));
      moved.withOneClient().forEach(run -> retests.add(skippedSyncs(run)));
    }
    unminimized.map(Retest::variationsOfOriginal).ifPresent(retests::add);
    OtherOperations.of(unminimized.orElse(failure))
        .forEach(other -> retests.add(otherWorkload(other)));
    return retests;
  }

  private static Retest replays(List<Candidate> failures) {
    List<Candidate> exact = failures.stream().filter(Candidate::isSimulated).toList();
    return new Retest("in a replay", exact.size(), exact.size(), exact::get);
  }

  private static Retest movedFaults(MovedFaults moved) {
    return new Retest(
        "when the faults came later or at other calls; 'explain' shows whether the cause is the same",
        /* requiredRuns= */ 2,
        MovedFaults.CYCLE,
        moved::candidate);
  }

  private static Retest lostNames(MovedFaults moved) {
    int states = moved.nameStates().size();
    return new Retest(
        "when a power loss undid changes to file names; a sync of a directory may be missing",
        /* requiredRuns= */ states,
        /* thoroughRuns= */ states * MovedFaults.RUNS_PER_NAME_STATE,
        moved::candidateThatLosesNames);
  }

  private static Retest skippedSyncs(Candidate run) {
    return new Retest(
        "in a longer run with one client; it may skip a sync now and then",
        /* requiredRuns= */ 1,
        /* thoroughRuns= */ 2,
        nearbyRuns(run));
  }

  private static Retest otherWorkload(Candidate other) {
    return new Retest(
        "with the workload '%s'".formatted(other.scenario().workload()),
        /* hasOtherWorkload= */ true,
        /* requiredRuns= */ 2,
        /* thoroughRuns= */ 8,
        other.isSimulated() ? new MovedFaults(other)::candidateAtCommonCalls : nearbyRuns(other));
  }

  /**
   * A minimized run barely reaches its bug. Its variations therefore pass after a change that only
   * raises a timeout or a limit, although the original run still fails.
   */
  private static Retest variationsOfOriginal(Candidate original) {
    return new Retest(
        "in the scenario before it was minimized",
        /* requiredRuns= */ original.isSimulated() ? 3 : 5,
        /* thoroughRuns= */ 20,
        nearbyRuns(original));
  }

  private static IntFunction<Candidate> nearbyRuns(Candidate run) {
    NearbyRuns nearby = new NearbyRuns(run.scenario(), run.plan());
    return number -> nearby.candidate(run.options(), number);
  }
}

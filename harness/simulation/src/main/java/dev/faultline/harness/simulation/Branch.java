package dev.faultline.harness.simulation;

import dev.faultline.harness.Seed;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.nemeses.plan.HumanDuration;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.random.RandomGenerator;

/**
 * A point at which a simulation diverges from its seed. The run is unchanged up to that point, and
 * its random choices come from a different seed afterwards.
 *
 * @param at the virtual time of the branch, measured from the start of the simulation
 * @param seed the seed to use from then on
 */
public record Branch(Duration at, Seed seed) {

  private static final String SEPARATOR = "@";

  /**
   * Parses a branch such as {@code 6250ms@0x9e3779b97f4a7c15}.
   *
   * @throws IllegalArgumentException if {@code text} is not a valid branch
   * @throws dev.faultline.nemeses.PlanException if its time is not a valid duration
   */
  public static Branch parse(String text) {
    int separator = text.indexOf(SEPARATOR);
    if (separator < 0) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' is not a valid branch; use a time and a seed, such as 6250ms@0x9e3779b97f4a7c15");
    }
    return new Branch(
        HumanDuration.parse(text.substring(0, separator)),
        Seed.parse(text.substring(separator + 1)));
  }

  /** Returns the branch in the format that {@link #parse} accepts. */
  @Override
  public String toString() {
    return HumanDuration.format(at) + SEPARATOR + seed;
  }

  /**
   * Returns a generator that starts as {@code initial}, and is reseeded at each of {@code
   * branches}.
   */
  public static RandomGenerator reseedingRandom(
      Scheduler scheduler, RandomGenerator initial, List<Branch> branches) {
    return branches.isEmpty() ? initial : new ReseedingRandom(scheduler, initial, branches);
  }

  private static final class ReseedingRandom implements RandomGenerator {

    private final Scheduler scheduler;
    private final Queue<Branch> pendingBranches = new ArrayDeque<>();
    private RandomGenerator current;
    private long nextBranchNanos;

    ReseedingRandom(Scheduler scheduler, RandomGenerator initial, List<Branch> branches) {
      this.scheduler = scheduler;
      this.current = initial;
      branches.stream().sorted(Comparator.comparing(Branch::at)).forEach(pendingBranches::add);
      nextBranchNanos = pendingBranches.element().at().toNanos();
    }

    /** Returns the next random value. All other methods derive their results from this one. */
    @Override
    public long nextLong() {
      while (scheduler.nowNanos() >= nextBranchNanos) {
        current = pendingBranches.remove().seed().random();
        nextBranchNanos =
            pendingBranches.isEmpty() ? Long.MAX_VALUE : pendingBranches.element().at().toNanos();
      }
      return current.nextLong();
    }
  }
}

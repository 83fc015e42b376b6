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
 * A place where a simulated world leaves the course of its seed: what happens by chance from then
 * on follows from other bits, and all before is as it was.
 *
 * @param at when, counted from the world's beginning
 * @param seed the other bits
 */
public record Branch(Duration at, Seed seed) {

  private static final String JOINT = "@";

  /**
   * Reads a branch as it is written: {@code 6250ms@0x9e3779b97f4a7c15}.
   *
   * @throws IllegalArgumentException if {@code text} is no branch
   * @throws dev.faultline.nemeses.PlanException if its time is none
   */
  public static Branch parse(String text) {
    int joint = text.indexOf(JOINT);
    if (joint < 0) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' is not a valid branch; use a time and a seed, such as 6250ms@0x9e3779b97f4a7c15");
    }
    return new Branch(
        HumanDuration.parse(text.substring(0, joint)), Seed.parse(text.substring(joint + 1)));
  }

  /** Returns the branch as {@link #parse} reads it. */
  @Override
  public String toString() {
    return HumanDuration.format(at) + JOINT + seed;
  }

  /** Returns {@code first}, which changes its course at each of {@code branches}. */
  public static RandomGenerator along(
      Scheduler scheduler, RandomGenerator first, List<Branch> branches) {
    return branches.isEmpty() ? first : new Course(scheduler, first, branches);
  }

  private static final class Course implements RandomGenerator {

    private final Scheduler scheduler;
    private final Queue<Branch> ahead = new ArrayDeque<>();
    private RandomGenerator course;
    private long nextNanos;

    Course(Scheduler scheduler, RandomGenerator first, List<Branch> branches) {
      this.scheduler = scheduler;
      this.course = first;
      branches.stream().sorted(Comparator.comparing(Branch::at)).forEach(ahead::add);
      nextNanos = ahead.element().at().toNanos();
    }

    /** All other numbers are made of these. */
    @Override
    public long nextLong() {
      while (scheduler.nowNanos() >= nextNanos) {
        course = ahead.remove().seed().random();
        nextNanos = ahead.isEmpty() ? Long.MAX_VALUE : ahead.element().at().toNanos();
      }
      return course.nextLong();
    }
  }
}

package dev.faultline.harness.simulation.sites;

import java.util.List;

/**
 * A thread that the simulator suspended at random, to expose a race.
 *
 * @param site the name with which a failpoint selects the instruction; empty for Java
 * @param stack the innermost of the program's own frames
 */
public record ThreadStall(
    long nanos, long durationNanos, String node, String site, List<StackFrame> stack) {

  private static final int MAX_FRAMES = 4;

  /** Creates a stall from the whole stack of its thread. */
  public static ThreadStall of(
      long nanos, long durationNanos, String node, String site, List<StackFrame> stack) {
    return new ThreadStall(
        nanos,
        durationNanos,
        node,
        site,
        CallSite.applicationFrames(stack).stream().limit(MAX_FRAMES).toList());
  }

  /** Returns the function in which the thread stalled, without its import path. */
  public String function() {
    return stack.isEmpty() ? "native code" : CallSite.plainName(stack.getFirst().function());
  }

  /** Returns a copy whose time counts from {@code originNanos}. */
  public ThreadStall since(long originNanos) {
    return new ThreadStall(nanos - originNanos, durationNanos, node, site, stack);
  }
}

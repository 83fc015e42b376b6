package dev.faultline.harness.linux.task;

import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.nemeses.SiteCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Decides when the threads of one node stall at random, and for how long.
 *
 * <p>The two halves of a race are a few instructions apart, whereas requests are milliseconds
 * apart. Another request can come between them only if the thread stalls for that long. Each stall
 * is followed by a gap, so that the node still makes progress. Code that seldom runs may stall
 * during a gap, because it would otherwise hardly ever get its turn.
 */
public final class StallSchedule {

  private static final long MIN_STALL_NANOS = Duration.ofMillis(2).toNanos();

  /**
   * Go's runtime needs up to this long to preempt a goroutine, and no other one runs until then.
   */
  private static final long MIN_GO_STALL_NANOS = Duration.ofMillis(25).toNanos();

  private static final long SHORT_STALL_NANOS = Duration.ofMillis(50).toNanos();
  private static final long MAX_STALL_NANOS = Duration.ofMillis(200).toNanos();

  /** Only one stall in this many may be longer than {@link #SHORT_STALL_NANOS}. */
  private static final int LONG_ONE_IN = 4;

  /** The longest gap after a stall, as a multiple of its duration. */
  private static final int MAX_GAP_FACTOR = 3;

  /** An instruction is rare if its breakpoint was not hit for this long. */
  private static final long RARE_NANOS = Duration.ofMillis(500).toNanos();

  /** How long before the end of a gap a rare instruction may stall. */
  private static final long RARE_ADVANCE_NANOS = Duration.ofMillis(300).toNanos();

  /**
   * The mean time between two breakpoints that return to a process. It bounds the number of stops.
   */
  private static final long REARM_INTERVAL_NANOS = Duration.ofMillis(8).toNanos();

  /** How long a node may have only one thread before it counts as single-threaded. */
  private static final long SINGLE_THREADED_NANOS = Duration.ofSeconds(1).toNanos();

  private final RandomGenerator random;
  private List<SiteCall> kinds = List.of();
  private long gapEndNanos;
  private boolean hasHadOtherThreads;
  private long firstAloneNanos = Long.MAX_VALUE;

  /** Creates a schedule that has no stalls until {@link #setFaultRates} enables them. */
  public StallSchedule(RandomGenerator random) {
    this.random = random;
  }

  /** Returns the kinds of instruction at which threads stall with these rates. */
  public static List<SiteCall> kindsOf(SimulatorFaultRates rates) {
    List<SiteCall> enabled = new ArrayList<>();
    if (rates.rate(SimulatorFault.LOCK_STALLS) > 0) {
      enabled.add(SiteCall.LOCK);
    }
    if (rates.rate(SimulatorFault.ACCESS_STALLS) > 0) {
      enabled.add(SiteCall.ACCESS);
    }
    return List.copyOf(enabled);
  }

  public void setFaultRates(SimulatorFaultRates rates) {
    kinds = kindsOf(rates);
  }

  List<SiteCall> kinds() {
    return kinds;
  }

  RandomGenerator random() {
    return random;
  }

  /**
   * Returns whether the node has had only one thread in all calls so far, and for long enough that
   * it is unlikely to start another. Such a node cannot stall.
   */
  boolean staysSingleThreaded(long nowNanos, BooleanSupplier hasOtherThreads) {
    if (hasHadOtherThreads || hasOtherThreads.getAsBoolean()) {
      hasHadOtherThreads = true;
      return false;
    }
    firstAloneNanos = Math.min(firstAloneNanos, nowNanos);
    return nowNanos - firstAloneNanos >= SINGLE_THREADED_NANOS;
  }

  /** Returns whether a thread may stall now, at a breakpoint that was set at {@code armedNanos}. */
  boolean isDue(long nowNanos, long armedNanos) {
    return nowNanos >= gapEndNanos - (nowNanos - armedNanos >= RARE_NANOS ? RARE_ADVANCE_NANOS : 0);
  }

  /** Returns the duration of a stall that begins now, from a log-uniform distribution. */
  long beginStall(long nowNanos, boolean isGo) {
    long min = isGo ? MIN_GO_STALL_NANOS : MIN_STALL_NANOS;
    long max = random.nextInt(LONG_ONE_IN) == 0 ? MAX_STALL_NANOS : SHORT_STALL_NANOS;
    long nanos = (long) (min * StrictMath.pow((double) max / min, random.nextDouble()));
    gapEndNanos = Math.max(gapEndNanos, nowNanos) + nanos + random.nextLong(MAX_GAP_FACTOR * nanos);
    return nanos;
  }

  /**
   * Returns how long a breakpoint stays away, given how many others of its kind and process are
   * away.
   */
  long rearmDelayNanos(int restingBreakpoints) {
    return 1 + random.nextLong(2 * REARM_INTERVAL_NANOS * (restingBreakpoints + 1));
  }
}

package dev.faultline.harness.simulation.programs;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * Makes a node that is never idle use up virtual time. A system call normally takes almost none, so
 * a loop that retries one would need hours to reach a timeout.
 *
 * <p>The node's <em>work</em> is counted in units of about one successful call. It is forgiven when
 * all of the node's threads have been blocked for a moment, and in part for each read from the
 * network, so that a node that serves requests stays responsive. Beyond an allowance, each unit
 * delays the thread, by more and more.
 */
public final class BusyNodeBackoff {

  /** The work of a call that fails. Programs make long series of those only if they are stuck. */
  public static final int FAILED_CALL = 8;

  /** The work of starting a process or a thread. */
  public static final int FORK = 64;

  private static final String NOTE =
      "this node is never idle, so its threads are being slowed down";

  private static final long FREE_WORK = 1_000_000;
  private static final long WORK_PER_DOUBLING = 50_000;
  private static final int MAX_DOUBLINGS = 11;
  private static final long MAX_WORK = FREE_WORK + MAX_DOUBLINGS * WORK_PER_DOUBLING;
  private static final long FIRST_NANOS_PER_WORK = 250;
  private static final long MAX_DELAY_NANOS = Duration.ofMillis(50).toNanos();
  private static final long WORK_PER_NETWORK_READ = 500;
  private static final int WEIGHT_AFTER_LOOP = 8;
  private static final long MIN_IDLE_NANOS = 100_000;

  private final Consumer<String> log;
  private int weight = 1;
  private long work;
  private long idleSinceNanos = Long.MAX_VALUE;
  private long delayedUntilNanos;
  private boolean hasLogged;

  /**
   * Creates the account of a node's incarnation. {@code log} receives a note at the first delay.
   */
  public BusyNodeBackoff(Consumer<String> log) {
    this.log = log;
  }

  /** Shrinks the allowance if the previous incarnation ended in a loop, since this one may too. */
  public void follow(BusyNodeBackoff previous) {
    weight = previous.work > FREE_WORK + WORK_PER_DOUBLING ? WEIGHT_AFTER_LOOP : previous.weight;
  }

  /** Counts the work of a thread, and returns how long it must sleep afterwards, or 0. */
  public long charge(long units, long nowNanos) {
    if (nowNanos - idleSinceNanos >= MIN_IDLE_NANOS) {
      work = 0;
    }
    idleSinceNanos = Long.MAX_VALUE;
    work = Math.min(work + units * weight, MAX_WORK);
    if (work <= FREE_WORK) {
      return 0;
    }
    if (!hasLogged) {
      hasLogged = true;
      log.accept(NOTE);
    }
    long delayNanos =
        Math.min(
            MAX_DELAY_NANOS,
            (units * FIRST_NANOS_PER_WORK) << ((work - FREE_WORK) / WORK_PER_DOUBLING));
    delayedUntilNanos = Math.max(delayedUntilNanos, nowNanos + delayNanos);
    return delayNanos;
  }

  /**
   * Notes that none of the node's threads is runnable. One that is being delayed still counts as
   * that.
   */
  public void onIdle(long nowNanos) {
    if (nowNanos >= delayedUntilNanos) {
      idleSinceNanos = nowNanos;
    }
  }

  /** Notes that the node has read data from the network. */
  public void onNetworkRead() {
    work = Math.max(0, work - WORK_PER_NETWORK_READ * weight);
  }
}

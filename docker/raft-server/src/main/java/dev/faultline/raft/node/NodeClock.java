package dev.faultline.raft.node;

import java.util.function.LongSupplier;

/** A node's monotonic clock. Tests can make it run fast or slow, but never backward. */
public final class NodeClock {

  private record Pace(double rate, long sinceNanos, long shownNanos) {

    long at(long systemNanos) {
      long passedNanos = systemNanos - sinceNanos;
      return shownNanos + (rate == 1 ? passedNanos : (long) (passedNanos * rate));
    }
  }

  private final LongSupplier system;
  private volatile Pace pace = new Pace(1, 0, 0);

  public NodeClock() {
    this(System::nanoTime);
  }

  NodeClock(LongSupplier system) {
    this.system = system;
  }

  public long nanoTime() {
    return pace.at(system.getAsLong());
  }

  /** Returns the system clock time, in nanoseconds, until this clock reaches {@code dueNanos}. */
  long nanosUntil(long dueNanos) {
    long left = Math.max(0, dueNanos - nanoTime());
    double rate = pace.rate();
    return rate == 1 ? left : (long) Math.ceil(left / rate);
  }

  /** Makes this clock run at {@code rate} times the speed of the system clock from now on. */
  public synchronized void go(double rate) {
    long nowNanos = system.getAsLong();
    pace = new Pace(rate, nowNanos, pace.at(nowNanos));
  }
}

package dev.faultline.raft.node;

import java.util.function.LongSupplier;

/** A node's monotonic clock. Tests can make it run fast or slow, but never backward. */
public final class NodeClock {

  private record RateSetting(double rate, long systemBaseNanos, long clockBaseNanos) {

    long toClockNanos(long systemNanos) {
      long elapsedNanos = systemNanos - systemBaseNanos;
      return clockBaseNanos + (rate == 1 ? elapsedNanos : (long) (elapsedNanos * rate));
    }
  }

  private final LongSupplier systemClock;
  private volatile RateSetting setting = new RateSetting(1, 0, 0);

  public NodeClock() {
    this(System::nanoTime);
  }

  NodeClock(LongSupplier systemClock) {
    this.systemClock = systemClock;
  }

  public long nanoTime() {
    return setting.toClockNanos(systemClock.getAsLong());
  }

  /** Returns the system clock time, in nanoseconds, until this clock reaches {@code dueNanos}. */
  long nanosUntil(long dueNanos) {
    long remainingNanos = Math.max(0, dueNanos - nanoTime());
    double rate = setting.rate();
    return rate == 1 ? remainingNanos : (long) Math.ceil(remainingNanos / rate);
  }

  /** Makes this clock run at {@code rate} times the speed of the system clock from now on. */
  public synchronized void setRate(double rate) {
    long nowNanos = systemClock.getAsLong();
    setting = new RateSetting(rate, nowNanos, setting.toClockNanos(nowNanos));
  }
}

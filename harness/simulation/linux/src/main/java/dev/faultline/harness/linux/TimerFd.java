package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Poll.POLLIN;

import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.unmodified.descriptors.Descriptor;
import dev.faultline.harness.unmodified.descriptors.Errno;
import dev.faultline.harness.unmodified.descriptors.Owner;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Can be read when a time has come, as a timerfd. */
final class TimerFd extends Descriptor {

  private final Scheduler scheduler;
  private final LinuxClock clock;
  private final int clockId;
  private Scheduler.@Nullable Timer timer;

  /** When it rings next, on its clock; 0 if it does not. */
  private long dueNanos;

  private long intervalNanos;

  /** How often it has rung since it was read; it only goes on when it is asked. */
  private long expirations;

  TimerFd(Owner owner, Scheduler scheduler, LinuxClock clock, int clockId) {
    super(owner);
    this.scheduler = scheduler;
    this.clock = clock;
    this.clockId = clockId;
  }

  private long now() {
    return clock.read(clockId, scheduler.nowNanos());
  }

  /**
   * Sets it anew.
   *
   * @param nanos when it rings, 0 for never
   * @param isAbsolute whether that is a time of its clock, and not from now on
   * @param intervalNanos how long after that it rings again and again, 0 for once
   */
  void set(long nanos, boolean isAbsolute, long intervalNanos) {
    this.intervalNanos = intervalNanos;
    expirations = 0;
    dueNanos = nanos == 0 ? 0 : isAbsolute ? nanos : now() + nanos;
    schedule();
  }

  private void schedule() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
    if (dueNanos != 0) {
      long now = scheduler.nowNanos();
      timer = scheduler.at(clock.deadlineAt(clockId, dueNanos, now), this::expire);
    }
  }

  private void expire() {
    timer = null;
    if (now() < dueNanos) { // Its clock was set back, or goes slower now.
      schedule();
      return;
    }
    expirations = 1;
    changed(POLLIN);
  }

  /** Makes up for the times at which it has not rung because it was not asked. */
  private void catchUp() {
    if (expirations > 0 && timer == null) {
      if (intervalNanos == 0) {
        dueNanos = 0;
        return;
      }
      long missed = (now() - dueNanos) / intervalNanos;
      expirations += missed;
      dueNanos += (missed + 1) * intervalNanos;
      schedule();
    }
  }

  /** Returns how long it takes until it rings; 0 if it does not. */
  long remainingNanos() {
    catchUp();
    return dueNanos == 0 ? 0 : Math.max(dueNanos - now(), 1);
  }

  long intervalNanos() {
    return intervalNanos;
  }

  @Override
  protected int events() {
    return expirations > 0 ? POLLIN : 0;
  }

  @Override
  public int read(ByteBuffer to) {
    if (to.remaining() < Long.BYTES) {
      return -Errno.EINVAL;
    }
    if (expirations == 0) {
      return -Errno.EAGAIN;
    }
    catchUp();
    to.putLong(expirations);
    expirations = 0;
    return Long.BYTES;
  }

  @Override
  protected void closing() {
    if (timer != null) {
      timer.cancel();
    }
  }
}

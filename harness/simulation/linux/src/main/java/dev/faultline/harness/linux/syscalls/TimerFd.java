package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;

import dev.faultline.harness.linux.task.LinuxClock;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.Owner;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** An emulated timer descriptor, which becomes readable when it expires. See timerfd_create(2). */
final class TimerFd extends Descriptor {

  private final Scheduler scheduler;
  private final LinuxClock clock;
  private final int clockId;
  private Scheduler.@Nullable Timer timer;

  /** The next expiration on the timer's clock, or 0 if it is disarmed. */
  private long dueNanos;

  private long intervalNanos;

  /** The expirations since the last read. Those after the first are added by {@link #catchUp}. */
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
   * Arms or disarms the timer, and resets its expiration count.
   *
   * @param nanos the first expiration, or 0 to disarm
   * @param isAbsolute whether {@code nanos} is a time on the timer's clock rather than a delay
   * @param intervalNanos the period, or 0 for a one-shot timer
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
    if (now() < dueNanos) { // The clock was set back or has slowed down.
      schedule();
      return;
    }
    expirations = 1;
    changed(POLLIN);
  }

  /** Counts the periods that have passed since the timer expired, and schedules the next one. */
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

  /** Returns the time until the next expiration, or 0 if the timer is disarmed. */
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

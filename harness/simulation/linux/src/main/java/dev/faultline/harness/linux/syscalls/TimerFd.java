package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Time.TFD_TIMER_ABSTIME;
import static dev.faultline.harness.linux.abi.Time.TFD_TIMER_CANCEL_ON_SET;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;

import dev.faultline.harness.linux.abi.Time;
import dev.faultline.harness.linux.task.LinuxClock;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.DescriptorOwner;
import dev.faultline.harness.simulation.kernel.Errno;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** An emulated timer descriptor, which becomes readable when it expires. See timerfd_create(2). */
final class TimerFd extends Descriptor {

  private final Scheduler scheduler;
  private final LinuxClock clock;
  private final int createdClockId;

  /** The clock that measures the current setting. */
  private int clockId;

  private Scheduler.@Nullable Timer clockSetSubscription;
  private boolean isCancelledByClockSet;
  private Scheduler.@Nullable Timer timer;

  /** The next expiration on the timer's clock, or 0 if it is disarmed. */
  private long dueNanos;

  private long intervalNanos;

  /** The expirations since the last read. Those after the first are added by {@link #catchUp}. */
  private long expirations;

  TimerFd(DescriptorOwner owner, Scheduler scheduler, LinuxClock clock, int clockId) {
    super(owner);
    this.scheduler = scheduler;
    this.clock = clock;
    this.createdClockId = clockId;
    this.clockId = clockId;
  }

  private long timerClockNanos() {
    return clock.read(clockId, scheduler.nowNanos());
  }

  /**
   * Arms or disarms the timer, and resets its expiration count.
   *
   * @param nanos the first expiration, or 0 to disarm
   * @param flags TFD_TIMER_ABSTIME and TFD_TIMER_CANCEL_ON_SET
   * @param intervalNanos the period, or 0 for a one-shot timer
   */
  void set(long nanos, long flags, long intervalNanos) {
    boolean isAbsolute = (flags & TFD_TIMER_ABSTIME) != 0;
    clockId = Time.timerClock(createdClockId, isAbsolute);
    clearCancelOnClockSet();
    if (Time.isRealtime(clockId) && (flags & TFD_TIMER_CANCEL_ON_SET) != 0) {
      clockSetSubscription = clock.onSet(this::onClockSet);
    }
    this.intervalNanos = intervalNanos;
    expirations = 0;
    dueNanos = nanos == 0 ? 0 : isAbsolute ? nanos : timerClockNanos() + nanos;
    rescheduleExpiration();
  }

  private void onClockSet() {
    isCancelledByClockSet = true;
    changed(POLLIN);
  }

  private void clearCancelOnClockSet() {
    isCancelledByClockSet = false;
    if (clockSetSubscription != null) {
      clockSetSubscription.cancel();
      clockSetSubscription = null;
    }
  }

  private void rescheduleExpiration() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
    if (dueNanos != 0) {
      timer = clock.schedule(scheduler, clockId, dueNanos, this::expire);
    }
  }

  private void expire() {
    timer = null;
    if (timerClockNanos() < dueNanos) { // The clock has slowed down.
      rescheduleExpiration();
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
      long missed = Math.max(0, timerClockNanos() - dueNanos) / intervalNanos;
      expirations += missed;
      dueNanos += (missed + 1) * intervalNanos;
      rescheduleExpiration();
    }
  }

  /** Returns the time until the next expiration, or 0 if the timer is disarmed. */
  long remainingNanos() {
    catchUp();
    return dueNanos == 0 ? 0 : Math.max(dueNanos - timerClockNanos(), 1);
  }

  long intervalNanos() {
    return intervalNanos;
  }

  @Override
  protected int events() {
    return expirations > 0 || isCancelledByClockSet ? POLLIN : 0;
  }

  @Override
  public int read(ByteBuffer to) {
    if (to.remaining() < Long.BYTES) {
      return -Errno.EINVAL;
    }
    if (isCancelledByClockSet) {
      isCancelledByClockSet = false;
      expirations = 0;
      return -Errno.ECANCELED;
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
  protected void onClose() {
    clearCancelOnClockSet();
    if (timer != null) {
      timer.cancel();
    }
  }
}

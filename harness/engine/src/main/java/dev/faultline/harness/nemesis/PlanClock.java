package dev.faultline.harness.nemesis;

import dev.faultline.harness.loop.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * The timers of a fault plan. If the system does not serve yet when the first fault is due, the
 * whole plan is postponed, because the faults would prove nothing. The plan can also be paused
 * later. Confined to the event loop.
 */
final class PlanClock {
  private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

  private final Scheduler loop;
  private final List<Scheduler.Timer> timers = new ArrayList<>();
  private BooleanSupplier isSystemStarting = () -> false;
  private long maxPostponedNanos;
  private long postponedNanos;
  private boolean hasInjected;
  private boolean stopped;
  private final List<Runnable> dueDuringPause = new ArrayList<>();
  private OptionalLong pauseStartNanos = OptionalLong.empty();
  private long endedPausesNanos;
  private boolean isSuspended;

  PlanClock(Scheduler loop) {
    this.loop = loop;
  }

  /** Postpones the first fault, by at most {@code max}, while {@code condition} holds. */
  void postponeWhile(BooleanSupplier condition, Duration max) {
    isSystemStarting = condition;
    maxPostponedNanos = max.toNanos();
  }

  /**
   * Runs {@code task} after {@code nanos}, plus the time by which the plan is postponed meanwhile.
   */
  void after(long nanos, Runnable task) {
    if (stopped) {
      return;
    }
    long delayBefore = postponedNanos;
    timers.add(
        loop.after(
            nanos,
            delayedByPauses(() -> {
              if (postponedNanos > delayBefore) {
                after(postponedNanos - delayBefore, task);
              } else {
                task.run();
              }
            })));
  }

  /** Wraps the task of a timer that starts now, so that pauses do not count towards its delay. */
  Runnable delayedByPauses(Runnable task) {
    long pausedBeforeNanos = pausedNanos();
    return () -> runAfterPauses(pausedBeforeNanos, task);
  }

  private void runAfterPauses(long pausedBeforeNanos, Runnable task) {
    long remainingNanos = pausedNanos() - pausedBeforeNanos;
    if (remainingNanos == 0) {
      task.run();
    } else if (pauseStartNanos.isPresent()) {
      dueDuringPause.add(() -> after(remainingNanos, task));
    } else {
      after(remainingNanos, task);
    }
  }

  private long pausedNanos() {
    return endedPausesNanos
        + (pauseStartNanos.isPresent() ? loop.nowNanos() - pauseStartNanos.getAsLong() : 0);
  }

  /** Stops the plan's time until {@link #resume}. Idempotent. */
  void pause() {
    if (pauseStartNanos.isEmpty()) {
      pauseStartNanos = OptionalLong.of(loop.nowNanos());
    }
  }

  /** Starts or ends a pause that {@link #resume} does not end. */
  void setSuspended(boolean isSuspended) {
    this.isSuspended = isSuspended;
    if (isSuspended) {
      pause();
    } else {
      resume();
    }
  }

  boolean isSuspended() {
    return isSuspended;
  }

  boolean isStopped() {
    return stopped;
  }

  /** If the plan is suspended, returns true and runs {@code task} when it continues. */
  boolean deferIfSuspended(Runnable task) {
    if (isSuspended) {
      dueDuringPause.add(() -> after(0, task));
    }
    return isSuspended;
  }

  void resume() {
    if (isSuspended) {
      return;
    }
    endedPausesNanos = pausedNanos();
    pauseStartNanos = OptionalLong.empty();
    dueDuringPause.forEach(Runnable::run);
    dueDuringPause.clear();
  }

  /** Runs {@code fault} now, or postpones it with the rest of the plan. */
  void inject(Runnable fault) {
    if (!hasInjected && postponedNanos < maxPostponedNanos && isSystemStarting.getAsBoolean()) {
      postponedNanos += POLL_NANOS;
      after(POLL_NANOS, () -> inject(fault));
    } else {
      hasInjected = true;
      fault.run();
    }
  }

  /** Cancels all timers, and ignores later ones. */
  void stop() {
    stopped = true;
    timers.forEach(Scheduler.Timer::cancel);
  }
}

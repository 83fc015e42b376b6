package dev.faultline.harness.nemesis;

import dev.faultline.harness.loop.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The timers of a fault plan. If the system does not serve yet when the first fault is due, the
 * whole plan is postponed, because the faults would prove nothing. Confined to the event loop.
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
            () -> {
              if (postponedNanos > delayBefore) {
                after(postponedNanos - delayBefore, task);
              } else {
                task.run();
              }
            }));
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

package dev.faultline.harness.run.lifecycle;

import dev.faultline.harness.loop.Scheduler;
import java.time.Duration;
import java.util.function.LongConsumer;

/**
 * Measures the harness's own scheduling delay during a wait. A large delay means that the machine
 * was overloaded, which will have slowed the nodes too. Confined to the scheduler's thread.
 */
final class SchedulingDelayMeter {

  private static final long SAMPLE_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

  private final Scheduler scheduler;
  private final LongConsumer observer;
  private long maxDelayNanos;
  private boolean stopped;

  SchedulingDelayMeter(Scheduler scheduler) {
    this(scheduler, _ -> {});
  }

  /** Also passes each delay, in nanoseconds, to {@code observer} when it ends. */
  SchedulingDelayMeter(Scheduler scheduler, LongConsumer observer) {
    this.observer = observer;
    this.scheduler = scheduler;
    sampleAt(scheduler.nowNanos() + SAMPLE_INTERVAL_NANOS);
  }

  private void sampleAt(long dueNanos) {
    scheduler.after(
        dueNanos - scheduler.nowNanos(),
        () -> {
          long now = scheduler.nowNanos();
          maxDelayNanos = Math.max(maxDelayNanos, now - dueNanos);
          observer.accept(now - dueNanos);
          if (!stopped) {
            sampleAt(now + SAMPLE_INTERVAL_NANOS);
          }
        });
  }

  /** Stops measuring and returns the maximum delay in nanoseconds. */
  long stop() {
    stopped = true;
    return maxDelayNanos;
  }
}

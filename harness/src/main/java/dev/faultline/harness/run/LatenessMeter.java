package dev.faultline.harness.run;

import dev.faultline.harness.loop.Scheduler;
import java.time.Duration;

/**
 * Measures the harness's own scheduling delay during a wait. A large delay means that the machine
 * was overloaded, which will have slowed the nodes too. Confined to the scheduler's thread.
 */
final class LatenessMeter {

  private static final long LOOK_EVERY_NANOS = Duration.ofMillis(100).toNanos();

  private final Scheduler scheduler;
  private long mostNanos;
  private boolean over;

  LatenessMeter(Scheduler scheduler) {
    this.scheduler = scheduler;
    lookAt(scheduler.nowNanos() + LOOK_EVERY_NANOS);
  }

  private void lookAt(long dueNanos) {
    scheduler.after(
        dueNanos - scheduler.nowNanos(),
        () -> {
          long now = scheduler.nowNanos();
          mostNanos = Math.max(mostNanos, now - dueNanos);
          if (!over) {
            lookAt(now + LOOK_EVERY_NANOS);
          }
        });
  }

  /** Stops measuring and returns the maximum delay in nanoseconds. */
  long end() {
    over = true;
    return mostNanos;
  }
}

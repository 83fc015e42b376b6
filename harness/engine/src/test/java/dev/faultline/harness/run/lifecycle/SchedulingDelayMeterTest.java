package dev.faultline.harness.run.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.loop.RealScheduler;
import dev.faultline.harness.loop.VirtualScheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SchedulingDelayMeterTest {

  private static final long HELD_UP_NANOS = Duration.ofMillis(300).toNanos();

  @Test
  void aLoopInTimeHasNone() {
    var scheduler = new VirtualScheduler();
    SchedulingDelayMeter lateness = new SchedulingDelayMeter(scheduler);
    scheduler.runFor(Duration.ofSeconds(5));
    assertThat(lateness.stop()).isZero();
  }

  @Test
  void aLoopThatIsHeldUpIsLate() {
    var late = new CompletableFuture<Long>();
    try (var scheduler = RealScheduler.start("lag-test", late::completeExceptionally)) {
      scheduler.post(() -> {
        SchedulingDelayMeter lateness = new SchedulingDelayMeter(scheduler);
        long endNanos = scheduler.nowNanos() + HELD_UP_NANOS;
        while (scheduler.nowNanos() < endNanos) {
          Thread.onSpinWait();
        }
        scheduler.after(0, () -> late.complete(lateness.stop()));
      });
      assertThat(late.join()).isGreaterThanOrEqualTo(HELD_UP_NANOS / 2);
    }
  }
}

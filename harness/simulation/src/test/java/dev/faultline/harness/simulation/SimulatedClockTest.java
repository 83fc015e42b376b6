package dev.faultline.harness.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.nemeses.ClockState;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SimulatedClockTest {

  private static final long LONGEST_RUN_NANOS = 1L << 50;

  @Test
  void theEndOfTimeIsBehindEveryRun() {
    Random random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      SimulatedClock clock = new SimulatedClock(SimulatorFaultRates.generate(random), random);
      assertThat(clock.whenMonotonicReaches(Long.MAX_VALUE)).isGreaterThan(LONGEST_RUN_NANOS);
    }
  }

  @Test
  void aWallClockDeadlineIsTheFirstTimeAtWhichTheClockShowsIt() {
    Random random = new Random(1);
    for (int i = 0; i < 5_000; i++) {
      ClockState fault =
          new ClockState(
              Duration.ofNanos(random.nextInt(-300, 300)),
              Duration.ofNanos(random.nextBoolean() ? 0 : random.nextInt(100)),
              random.nextBoolean() ? 1 : random.nextDouble(0.1, 4));
      SimulatedClock clock = new SimulatedClock(SimulatorFaultRates.CALM, random);
      clock.setState(fault, 50);
      long now = random.nextInt(50, 200);
      long wall = random.nextInt(600);
      long first = now;
      while (clock.wallAt(first) < wall) {
        first++;
      }

      long deadline = clock.whenWallReaches(wall, now);

      assertThat(clock.wallAt(deadline)).as("%s", fault).isGreaterThanOrEqualTo(wall);
      assertThat(deadline).as("%s", fault).isEqualTo(first);
    }
  }
}

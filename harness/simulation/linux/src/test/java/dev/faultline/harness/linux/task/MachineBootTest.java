package dev.faultline.harness.linux.task;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.Seed;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class MachineBootTest {
  @Test
  void aHostProgramSeesRestartsAndRebootsButKeepsTheTimesOfStoredRuns() {
    LinuxClock clock =
        new LinuxClock(new SimulatedClock(SimulatorFaultRates.CALM, new Seed(0).random()));
    MachineBoot boot = new MachineBoot("n1", clock, () -> 2_500_000_000L, /* isContainer= */ false);
    boot.prepareStart();
    UUID first = boot.id();
    assertThat(boot.newStartTime().ticks()).isEqualTo(100);

    boot.prepareStart();
    assertThat(boot.newStartTime().ticks()).isEqualTo(101);
    assertThat(boot.id()).isEqualTo(first);

    boot.powerOff();
    boot.prepareStart();
    assertThat(boot.id()).isNotEqualTo(first);
    assertThat(boot.uptimeTicks()).isEqualTo(100_200);
    assertThat(boot.bootEpochSeconds()).isEqualTo(1_704_066_200);
    assertThat(clock.monotonic(0)).isEqualTo(LinuxClock.INITIAL_UPTIME_NANOS);
  }
}

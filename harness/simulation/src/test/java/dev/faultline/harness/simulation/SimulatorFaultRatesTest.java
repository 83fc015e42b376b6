package dev.faultline.harness.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How bad a world is. */
class SimulatorFaultRatesTest {

  private static final SimulatorFaultRates BAD =
      new SimulatorFaultRates(
          1,
          2,
          3,
          Map.of(
              SimulatorFault.LOSS, 0.1, SimulatorFault.POWER_LOSS, 0.2, SimulatorFault.DRIFT, 0.3),
          Set.of());

  @Test
  void withoutRemovesOnlyTheNamedFaults() {
    assertThat(BAD.without(List.of(SimulatorFault.LOSS, SimulatorFault.POWER_LOSS)))
        .isEqualTo(new SimulatorFaultRates(1, 2, 3, Map.of(SimulatorFault.DRIFT, 0.3), Set.of()));
    assertThat(BAD.without(List.of())).isEqualTo(BAD);
  }

  @Test
  void withoutAllFaultsIsCalm() {
    assertThat(BAD.without(List.of(SimulatorFault.values())))
        .isEqualTo(new SimulatorFaultRates(1, 2, 3, Map.of(), Set.of()));
  }

  @Test
  void eachFaultIsEnabledForHalfOfTheSeeds() {
    RandomGenerator random = new SplittableRandom(1);
    List<SimulatorFaultRates> worlds =
        Stream.generate(() -> SimulatorFaultRates.generate(random)).limit(1_000).toList();
    for (SimulatorFault fault : SimulatorFault.values()) {
      long count = worlds.stream().filter(world -> world.rate(fault) > 0).count();
      if (SimulatorFault.OPT_IN.contains(fault)) {
        assertThat(count).isZero();
      } else {
        assertThat(count).isBetween(400L, 600L);
      }
    }
  }

  @Test
  void withAddsToTheExistingFaults() {
    SimulatorFaultRates more = BAD.with(List.of(SimulatorFault.CRASH_AFTER_WRITE));
    assertThat(more.rate(SimulatorFault.CRASH_AFTER_WRITE)).isPositive();
    assertThat(more.without(List.of(SimulatorFault.CRASH_AFTER_WRITE))).isEqualTo(BAD);
  }

  @Test
  void messageFaultsAreTargetedForHalfOfTheSeeds() {
    RandomGenerator random = new SplittableRandom(1);
    List<SimulatorFaultRates> worlds =
        Stream.generate(() -> SimulatorFaultRates.generate(random)).limit(1_000).toList();
    for (SimulatorFault fault : SimulatorFault.MESSAGE_FAULTS) {
      assertThat(worlds.stream().filter(world -> world.rarityWeighted().contains(fault)).count())
          .isBetween(400L, 600L);
    }
  }
}

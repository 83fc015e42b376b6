package dev.faultline.harness.simulation;

import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The latencies and background fault rates of a simulated environment, which apply in addition to
 * the fault plan.
 *
 * @param maxLatencyNanos the maximum latency of a message that is not delayed by a fault
 * @param maxDelayNanos the maximum extra latency of a delayed message
 * @param maxSyncNanos the maximum latency of a normal fsync
 * @param faults the rate of each enabled fault
 * @param rarityWeighted the message faults that hit rare message types more often
 */
public record SimulatorFaultRates(
    long maxLatencyNanos,
    long maxDelayNanos,
    long maxSyncNanos,
    Map<SimulatorFault, Double> faults,
    Set<SimulatorFault> rarityWeighted) {

  /**
   * The faults whose rates are drawn after all other settings, so that existing seeds keep those
   * settings.
   */
  private static final List<SimulatorFault> CHOSEN_LAST =
      List.of(SimulatorFault.TARGETED_FAULTS, SimulatorFault.RACE);

  private static final long MIN_LATENCY_NANOS = 200_000;
  private static final long MIN_SYNC_NANOS = 100_000;

  /** Settings with no background faults. */
  public static final SimulatorFaultRates CALM =
      new SimulatorFaultRates(
          Duration.ofMillis(1).toNanos(), 0, Duration.ofMillis(2).toNanos(), Map.of(), Set.of());

  /** Creates settings with defensive copies of {@code faults} and {@code rarityWeighted}. */
  public SimulatorFaultRates {
    Map<SimulatorFault, Double> copy = new EnumMap<>(SimulatorFault.class);
    copy.putAll(faults);
    faults = copy;
    Set<SimulatorFault> weightedCopy = EnumSet.noneOf(SimulatorFault.class);
    weightedCopy.addAll(rarityWeighted);
    rarityWeighted = weightedCopy;
  }

  /**
   * Generates random settings. Each fault is disabled in half of the runs, so that it cannot mask
   * the others.
   */
  public static SimulatorFaultRates generate(RandomGenerator random) {
    long maxLatencyNanos = random.nextLong(MIN_LATENCY_NANOS, Duration.ofMillis(10).toNanos());
    long maxDelayNanos =
        random.nextLong(Duration.ofMillis(20).toNanos(), Duration.ofSeconds(3).toNanos());
    long maxSyncNanos = random.nextLong(MIN_SYNC_NANOS, Duration.ofMillis(30).toNanos());
    Map<SimulatorFault, Double> faults = new EnumMap<>(SimulatorFault.class);
    for (SimulatorFault fault : SimulatorFault.values()) {
      if (!CHOSEN_LAST.contains(fault)
          && !SimulatorFault.OPT_IN.contains(fault)
          && random.nextBoolean()) {
        faults.put(fault, random.nextDouble(fault.maxRate()));
      }
    }
    Set<SimulatorFault> rarityWeighted = EnumSet.noneOf(SimulatorFault.class);
    for (SimulatorFault fault : SimulatorFault.MESSAGE_FAULTS) {
      if (random.nextBoolean()) {
        rarityWeighted.add(fault);
      }
    }
    for (SimulatorFault fault :
        CHOSEN_LAST) { // Chosen last, so that seeds keep their other settings.
      if (random.nextBoolean()) {
        faults.put(fault, random.nextDouble(fault.maxRate()));
      }
    }
    return new SimulatorFaultRates(
        maxLatencyNanos, maxDelayNanos, maxSyncNanos, faults, rarityWeighted);
  }

  /** Returns the rate of {@code fault}, or 0 if it is disabled. */
  public double rate(SimulatorFault fault) {
    Double rate = faults.get(fault); // Hot path: getOrDefault would box the default.
    return rate == null ? 0 : rate;
  }

  /**
   * Decides at random whether {@code fault} occurs now. Consumes no random number if the fault is
   * disabled.
   */
  public boolean occurs(SimulatorFault fault, RandomGenerator random) {
    double rate = rate(fault);
    return rate > 0 && random.nextDouble() < rate;
  }

  /** Returns a copy with the {@code disabled} faults disabled and all other rates unchanged. */
  public SimulatorFaultRates without(Collection<SimulatorFault> disabled) {
    Map<SimulatorFault, Double> remaining = new EnumMap<>(SimulatorFault.class);
    remaining.putAll(faults);
    remaining.keySet().removeAll(disabled);
    return new SimulatorFaultRates(
        maxLatencyNanos, maxDelayNanos, maxSyncNanos, remaining, rarityWeighted);
  }

  /** Returns a copy with the {@code enabled} faults enabled at their maximum rates. */
  public SimulatorFaultRates with(Collection<SimulatorFault> enabled) {
    Map<SimulatorFault, Double> all = new EnumMap<>(SimulatorFault.class);
    all.putAll(faults);
    enabled.forEach(fault -> all.put(fault, fault.maxRate()));
    return new SimulatorFaultRates(
        maxLatencyNanos, maxDelayNanos, maxSyncNanos, all, rarityWeighted);
  }

  /** Returns a copy with all background faults disabled except clock drift. */
  public SimulatorFaultRates withDriftOnly() {
    return without(EnumSet.complementOf(EnumSet.of(SimulatorFault.DRIFT)));
  }

  /**
   * Returns a copy with no background faults except clock drift, and with the lowest network and
   * disk latencies.
   */
  SimulatorFaultRates withMinLatency() {
    return new SimulatorFaultRates(
        MIN_LATENCY_NANOS, 0, MIN_SYNC_NANOS, withDriftOnly().faults, rarityWeighted);
  }
}

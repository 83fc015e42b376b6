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
 * @param hopNanos the maximum latency of a message that is not delayed by a fault
 * @param longestDelayNanos the maximum extra latency of a delayed message
 * @param syncNanos the maximum latency of a normal fsync
 * @param faults the rate of each enabled fault
 * @param aimed the message faults that hit rare message types more often
 */
public record SimulatorFaultRates(
    long hopNanos,
    long longestDelayNanos,
    long syncNanos,
    Map<SimulatorFault, Double> faults,
    Set<SimulatorFault> aimed) {

  private static final List<SimulatorFault> DRAWN_LAST =
      List.of(SimulatorFault.TARGETED_FAULTS, SimulatorFault.RACE);

  private static final long MIN_HOP_NANOS = 200_000;
  private static final long MIN_SYNC_NANOS = 100_000;

  /** Settings with no background faults. */
  public static final SimulatorFaultRates CALM =
      new SimulatorFaultRates(
          Duration.ofMillis(1).toNanos(), 0, Duration.ofMillis(2).toNanos(), Map.of(), Set.of());

  /** Creates settings with defensive copies of {@code faults} and {@code aimed}. */
  public SimulatorFaultRates {
    Map<SimulatorFault, Double> copy = new EnumMap<>(SimulatorFault.class);
    copy.putAll(faults);
    faults = copy;
    Set<SimulatorFault> copyOfAimed = EnumSet.noneOf(SimulatorFault.class);
    copyOfAimed.addAll(aimed);
    aimed = copyOfAimed;
  }

  /**
   * Generates random settings. Each fault is disabled in half of the runs, so that it cannot mask
   * the others.
   */
  public static SimulatorFaultRates draw(RandomGenerator random) {
    long hopNanos = random.nextLong(MIN_HOP_NANOS, Duration.ofMillis(10).toNanos());
    long longestDelayNanos =
        random.nextLong(Duration.ofMillis(20).toNanos(), Duration.ofSeconds(3).toNanos());
    long syncNanos = random.nextLong(MIN_SYNC_NANOS, Duration.ofMillis(30).toNanos());
    Map<SimulatorFault, Double> faults = new EnumMap<>(SimulatorFault.class);
    for (SimulatorFault fault : SimulatorFault.values()) {
      if (!DRAWN_LAST.contains(fault)
          && !SimulatorFault.OPT_IN.contains(fault)
          && random.nextBoolean()) {
        faults.put(fault, random.nextDouble(fault.maxRate()));
      }
    }
    Set<SimulatorFault> aimed = EnumSet.noneOf(SimulatorFault.class);
    for (SimulatorFault fault : SimulatorFault.MESSAGE_FAULTS) {
      if (random.nextBoolean()) {
        aimed.add(fault);
      }
    }
    for (SimulatorFault fault :
        DRAWN_LAST) { // Chosen last, so that seeds keep their other settings.
      if (random.nextBoolean()) {
        faults.put(fault, random.nextDouble(fault.maxRate()));
      }
    }
    return new SimulatorFaultRates(hopNanos, longestDelayNanos, syncNanos, faults, aimed);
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
    Map<SimulatorFault, Double> left = new EnumMap<>(SimulatorFault.class);
    left.putAll(faults);
    left.keySet().removeAll(disabled);
    return new SimulatorFaultRates(hopNanos, longestDelayNanos, syncNanos, left, aimed);
  }

  /** Returns a copy with the {@code enabled} faults enabled at their maximum rates. */
  public SimulatorFaultRates with(Collection<SimulatorFault> enabled) {
    Map<SimulatorFault, Double> all = new EnumMap<>(SimulatorFault.class);
    all.putAll(faults);
    enabled.forEach(fault -> all.put(fault, fault.maxRate()));
    return new SimulatorFaultRates(hopNanos, longestDelayNanos, syncNanos, all, aimed);
  }

  /** Returns a copy with all background faults disabled except clock drift. */
  public SimulatorFaultRates calm() {
    return without(EnumSet.complementOf(EnumSet.of(SimulatorFault.DRIFT)));
  }

  /**
   * Returns a copy with no background faults except clock drift, and with the lowest network and
   * disk latencies.
   */
  SimulatorFaultRates quickest() {
    return new SimulatorFaultRates(MIN_HOP_NANOS, 0, MIN_SYNC_NANOS, calm().faults, aimed);
  }
}

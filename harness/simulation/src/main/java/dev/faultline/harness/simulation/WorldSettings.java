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
public record WorldSettings(
    long hopNanos,
    long longestDelayNanos,
    long syncNanos,
    Map<WorldFault, Double> faults,
    Set<WorldFault> aimed) {

  private static final List<WorldFault> YOUNGER = List.of(WorldFault.AMBUSH, WorldFault.RACE);

  private static final long QUICKEST_HOP_NANOS = 200_000;
  private static final long QUICKEST_SYNC_NANOS = 100_000;

  /** Settings with no background faults. */
  public static final WorldSettings CALM =
      new WorldSettings(
          Duration.ofMillis(1).toNanos(), 0, Duration.ofMillis(2).toNanos(), Map.of(), Set.of());

  /** Creates settings with defensive copies of {@code faults} and {@code aimed}. */
  public WorldSettings {
    Map<WorldFault, Double> copy = new EnumMap<>(WorldFault.class);
    copy.putAll(faults);
    faults = copy;
    Set<WorldFault> copyOfAimed = EnumSet.noneOf(WorldFault.class);
    copyOfAimed.addAll(aimed);
    aimed = copyOfAimed;
  }

  /**
   * Generates random settings. Each fault is disabled in half of the runs, so that it cannot mask
   * the others.
   */
  public static WorldSettings draw(RandomGenerator random) {
    long hopNanos = random.nextLong(QUICKEST_HOP_NANOS, Duration.ofMillis(10).toNanos());
    long longestDelayNanos =
        random.nextLong(Duration.ofMillis(20).toNanos(), Duration.ofSeconds(3).toNanos());
    long syncNanos = random.nextLong(QUICKEST_SYNC_NANOS, Duration.ofMillis(30).toNanos());
    Map<WorldFault, Double> faults = new EnumMap<>(WorldFault.class);
    for (WorldFault fault : WorldFault.values()) {
      if (!YOUNGER.contains(fault)
          && !WorldFault.ASKED_FOR.contains(fault)
          && random.nextBoolean()) {
        faults.put(fault, random.nextDouble(fault.most()));
      }
    }
    Set<WorldFault> aimed = EnumSet.noneOf(WorldFault.class);
    for (WorldFault fault : WorldFault.OF_MESSAGES) {
      if (random.nextBoolean()) {
        aimed.add(fault);
      }
    }
    for (WorldFault fault : YOUNGER) { // Chosen last, so that seeds keep their other settings.
      if (random.nextBoolean()) {
        faults.put(fault, random.nextDouble(fault.most()));
      }
    }
    return new WorldSettings(hopNanos, longestDelayNanos, syncNanos, faults, aimed);
  }

  /** Returns the rate of {@code fault}, or 0 if it is disabled. */
  public double share(WorldFault fault) {
    Double share = faults.get(fault); // Hot path: getOrDefault would box the default.
    return share == null ? 0 : share;
  }

  /**
   * Decides at random whether {@code fault} occurs now. Consumes no random number if the fault is
   * disabled.
   */
  public boolean brings(WorldFault fault, RandomGenerator random) {
    double share = share(fault);
    return share > 0 && random.nextDouble() < share;
  }

  /** Returns a copy with the {@code spared} faults disabled and all other rates unchanged. */
  public WorldSettings without(Collection<WorldFault> spared) {
    Map<WorldFault, Double> left = new EnumMap<>(WorldFault.class);
    left.putAll(faults);
    left.keySet().removeAll(spared);
    return new WorldSettings(hopNanos, longestDelayNanos, syncNanos, left, aimed);
  }

  /** Returns a copy with the {@code asked} faults enabled at their maximum rates. */
  public WorldSettings with(Collection<WorldFault> asked) {
    Map<WorldFault, Double> all = new EnumMap<>(WorldFault.class);
    all.putAll(faults);
    asked.forEach(fault -> all.put(fault, fault.most()));
    return new WorldSettings(hopNanos, longestDelayNanos, syncNanos, all, aimed);
  }

  /** Returns a copy with all background faults disabled except clock drift. */
  public WorldSettings calm() {
    return without(EnumSet.complementOf(EnumSet.of(WorldFault.DRIFT)));
  }

  /**
   * Returns a copy with no background faults except clock drift, and with the lowest network and
   * disk latencies.
   */
  WorldSettings quickest() {
    return new WorldSettings(QUICKEST_HOP_NANOS, 0, QUICKEST_SYNC_NANOS, calm().faults, aimed);
  }
}

package dev.faultline.nemeses.fault;

import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.fault.FaultAction.DegradeDisk;
import dev.faultline.nemeses.fault.FaultAction.Delay;
import dev.faultline.nemeses.fault.FaultAction.DropPackets;
import dev.faultline.nemeses.fault.FaultAction.Fragment;
import dev.faultline.nemeses.fault.FaultAction.HitCall;
import dev.faultline.nemeses.fault.FaultAction.Reset;
import dev.faultline.nemeses.fault.FaultAction.SkewClock;
import dev.faultline.nemeses.fault.FaultAction.Throttle;
import dev.faultline.nemeses.fault.Variant.ClockShape;
import dev.faultline.nemeses.fault.Variant.DiskShape;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Generates random faults: it chooses the target and the variant unless they were specified, the
 * nodes and the severity. The same random numbers give the same fault.
 */
public final class FaultGenerator {

  /** Clock rates, from a badly drifting clock to speeds beyond any working machine. */
  private static final List<Double> CLOCK_RATES = List.of(0.5, 0.7, 0.9, 1.1, 1.5, 2.0);

  /**
   * Strobe periods, chosen not to resonate with the interval at which the harness reads the clocks.
   */
  private static final List<Integer> PERIODS_MILLIS = List.of(13, 70, 130, 310, 710);

  /** The calls that a call fault hits. Most transactions take only a few. */
  private static final List<Integer> CALL_NUMBERS = List.of(1, 1, 2, 2, 3, 3, 4, 4, 5, 6, 7, 8);

  private final RandomGenerator random;
  private final List<String> nodes;
  private final SupportedFaults supported;

  /** For each group of replicas, the only ones whose data is corrupted. */
  private final Map<List<String>, List<String>> minorities = new HashMap<>();

  /**
   * Creates a generator.
   *
   * @param supported the faults that the cluster supports; an unspecified variant is chosen only
   *     from these
   */
  public FaultGenerator(RandomGenerator random, List<String> nodes, SupportedFaults supported) {
    this.random = random;
    this.nodes = List.copyOf(nodes);
    this.supported = supported;
  }

  /**
   * Generates one random fault that matches {@code spec}.
   *
   * @throws dev.faultline.nemeses.PlanException if the cluster does not support the requested fault
   */
  public Fault generate(FaultSpec requested) {
    FaultSpec spec = supported.resolve(requested);
    supported.require(spec);
    RoleFaults byRole = new RoleFaults(supported, supported.roles());
    List<FaultScope> scopes = byRole.scopes(spec);
    if (scopes.isEmpty()) {
      Variant variant = spec.variant().orElseGet(() -> pick(supported.variants(spec.kind())));
      boolean clientNodesOnly =
          spec.kind() == StandardFault.CORRUPT && !supported.roles().supporting().isEmpty();
      return generate(
          spec.kind(), variant, "", clientNodesOnly ? supported.roles().clientNodes() : nodes);
    }
    FaultScope scope = pick(scopes);
    return generate(
        spec.kind(), pick(byRole.candidateVariants(spec, scope)), scope.name(), scope.nodes());
  }

  private Fault generate(FaultKind kind, Variant variant, String target, List<String> candidates) {
    // Choose the severity, then the nodes, then the call. Changing this order would change the
    // plans of existing seeds.
    FaultAction action = action(kind, variant);
    int count = variant.choice().chooseTargetCount(candidates.size(), random);
    List<String> pool =
        new ArrayList<>(
            kind == StandardFault.CORRUPT
                ? minorities.computeIfAbsent(candidates, this::minority)
                : candidates);

    List<String> chosen = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      chosen.add(pool.remove(random.nextInt(pool.size())));
    }
    if (action instanceof HitCall call) {
      action = new HitCall(kind, pick(CALL_NUMBERS), call.delay());
    }
    Fault fault = new Fault(action, variant, chosen, target);
    fault.check(candidates);
    return fault;
  }

  private List<String> minority(List<String> replicas) {
    List<String> shuffled = new ArrayList<>(replicas);
    Collections.shuffle(shuffled, random);
    return shuffled.subList(0, Math.max(1, (replicas.size() - 1) / 2));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private FaultAction action(FaultKind kind, Variant variant) {
    return switch (kind) {
      // From the latency of a busy network to one that delays every round of messages.
      case StandardFault.SLOW -> {
        int millis = 20 * (1 + random.nextInt(15));
        yield new Delay(Duration.ofMillis(millis), Duration.ofMillis(millis / 2));
      }
      // Linux retransmits after at least 200 ms, and doubles the timeout each time.
      case StandardFault.LOSSY -> {
        Duration stall = Duration.ofMillis(200L * (1 + random.nextInt(5)));
        double probability = (5 + random.nextInt(26)) / 100.0;
        Duration resetEvery = Duration.ofMillis(500L * (2 + random.nextInt(7)));
        yield new DropPackets(probability, stall, resetEvery);
      }
      case StandardFault.RESET -> new Reset(Duration.ofMillis(250L * (3 + random.nextInt(6))));
      // From a bandwidth that heartbeats alone saturate to one that a modest load saturates.
      case StandardFault.BANDWIDTH -> new Throttle(4_000L * (1 + random.nextInt(16)));
      case StandardFault.SLICE ->
          new Fragment(32 << random.nextInt(4), Duration.ofMillis(1L + random.nextInt(10)));
      // From the latency of a busy disk to that of a failing one.
      case StandardFault.DISK ->
          new DegradeDisk((DiskShape) variant, Duration.ofMillis(20L << random.nextInt(7)));
      // Long enough to exceed the timeouts and leases that applications commonly use.
      case StandardFault.SLOW_CALL ->
          new HitCall(kind, 1, Duration.ofMillis(200L << random.nextInt(6)));
      case StandardFault.LOST_REPLY, StandardFault.FAILED_CALL, StandardFault.CALL_CRASH ->
          new HitCall(kind, 1, Duration.ZERO);
      case StandardFault.CLOCK -> new SkewClock((ClockShape) variant, clock());
      default -> FaultAction.of(kind, variant);
    };
  }

  /**
   * Returns random clock parameters. The offset is positive or negative, and log-uniform between
   * 100 ms and almost five days.
   */
  private ClockState clock() {
    Duration ahead = Duration.ofMillis(Math.round(100 * Math.pow(2, random.nextDouble(22))));
    return new ClockState(
        random.nextBoolean() ? ahead : ahead.negated(),
        Duration.ofMillis(pick(PERIODS_MILLIS)),
        pick(CLOCK_RATES));
  }
}

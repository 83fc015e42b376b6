package dev.faultline.nemeses.plan;

import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.LinkState;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.FaultGenerator;
import dev.faultline.nemeses.fault.FaultSpec;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.DiskShape;
import dev.faultline.nemeses.fault.Variant.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Adds maintenance operations, such as a defragmentation, to a plan of faults.
 *
 * <p>Operations run at random times. Their bugs mostly need a second event at the same moment, so
 * two coincidences are arranged. If the plan may crash nodes, half of the operations are followed
 * by a crash of their node within {@value #MAX_CRASH_DELAY_MILLIS} ms. And operations also run on a
 * node just after a fault has ended there, while it catches up.
 */
public final class MaintenancePlan {

  /** How long a step waits for its operation to finish. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final long MIN_GAP_MILLIS = 250;
  private static final int MAX_CRASH_DELAY_MILLIS = 250;
  private static final Duration DOWNTIME = Duration.ofMillis(200);

  /** The longest time from the end of a fault to an operation on its node. */
  private static final int MAX_CATCH_UP_GAP_MILLIS = 200;

  private static final Duration SLOW_SYNC = Duration.ofMillis(120);
  private static final Duration SLOW_CATCH_UP = Duration.ofMillis(1500);

  /** One in this many faults of a fixed duration is followed by an operation. */
  private static final int FOLLOWED_ONE_IN = 4;

  private static final int QUIET_TIME_TRIES = 20;

  private final RandomGenerator random;
  private final PlanGenerator.Settings settings;
  private final List<FaultSpec> operations;
  private final List<FaultStep> faults;
  private final FaultGenerator generator;
  private final boolean maySlowDisks;
  private final List<FaultStep> added = new ArrayList<>();

  private MaintenancePlan(
      FaultPlan plan,
      List<FaultSpec> operations,
      PlanGenerator.Settings settings,
      boolean maySlowDisks,
      RandomGenerator random) {
    this.random = random;
    this.maySlowDisks = maySlowDisks;
    this.settings = settings;
    this.operations = operations;
    this.faults = plan.steps();
    this.generator = new FaultGenerator(random, settings.nodes(), settings.supported());
  }

  /**
   * Returns {@code plan} with each of {@code operations} at least once. The same random numbers
   * give the same steps.
   *
   * @param settings the settings from which {@code plan} was generated
   * @param maySlowDisks whether to slow the disk of a node that catches up from far behind. An
   *     operation and the installation of a snapshot otherwise take milliseconds, and seldom
   *     overlap
   * @throws dev.faultline.nemeses.PlanException if the cluster does not support an operation
   */
  public static FaultPlan addTo(
      FaultPlan plan,
      List<FaultSpec> operations,
      PlanGenerator.Settings settings,
      boolean maySlowDisks,
      RandomGenerator random) {
    if (operations.isEmpty()) {
      return plan;
    }
    MaintenancePlan maintenance =
        new MaintenancePlan(plan, operations, settings, maySlowDisks, random);
    maintenance.addAtRandomTimes();
    plan.steps().forEach(maintenance::addAfter);
    List<FaultStep> steps = new ArrayList<>(plan.steps());
    steps.addAll(maintenance.added);
    return new FaultPlan(steps);
  }

  /**
   * Adds two operations per {@code every}. The first of each kind runs undisturbed if there is
   * room, because a run in which an operation never succeeded proves nothing about it.
   */
  private void addAtRandomTimes() {
    long gapMillis = Math.max(MIN_GAP_MILLIS, settings.every().toMillis() / 2);
    long count = Math.max(operations.size(), settings.total().toMillis() * 3 / 4 / gapMillis);
    for (int i = 0; i < count; i++) {
      boolean isFirst = i < operations.size();
      Duration time = isFirst ? quietTime() : anyTime();
      Fault operation = draw(operations.get(i % operations.size()));
      add(new Trigger.At(time), TIMEOUT, operation);
      if (!isFirst && !operation.nodes().isEmpty() && random.nextBoolean()) {
        Duration delay =
            Duration.ofMillis((long) Math.pow(MAX_CRASH_DELAY_MILLIS, random.nextDouble()));
        crash(operation.nodes())
            .ifPresent(crash -> add(new Trigger.At(time.plus(delay)), DOWNTIME, crash));
      }
    }
  }

  private void addAfter(FaultStep fault) {
    List<String> nodes = fault.fault().nodes();
    boolean isFarBehind = fault.until().filter(EndCondition.Writes.class::isInstance).isPresent();
    if (nodes.size() != 1 || !(isFarBehind || random.nextInt(FOLLOWED_ONE_IN) == 0)) {
      return;
    }
    if (isFarBehind && maySlowDisks) {
      add(
          new Trigger.After(new Trigger.FaultStopped(fault.id()), Duration.ZERO),
          SLOW_CATCH_UP,
          new Fault(
              StandardFault.DISK,
              DiskShape.SLOW,
              nodes,
              LinkState.slow(SLOW_SYNC, Duration.ZERO),
              ClockState.RIGHT));
    }
    // Each runs only once, since a second run could repair the damage of the first.
    for (FaultSpec spec :
        isFarBehind ? operations : List.of(operations.get(random.nextInt(operations.size())))) {
      if (allowsAnyNode(spec)) {
        Duration gap = Duration.ofMillis(random.nextInt(MAX_CATCH_UP_GAP_MILLIS));
        add(
            new Trigger.After(new Trigger.FaultStopped(fault.id()), gap),
            TIMEOUT,
            new Fault(spec.kind(), Target.ONE, nodes));
      }
    }
  }

  /** Prefers a named node to the leader, which takes time to look up. */
  private Fault draw(FaultSpec spec) {
    return generator.draw(allowsAnyNode(spec) ? new FaultSpec(spec.kind(), Target.ONE) : spec);
  }

  /** Returns whether the user named only the operation, and no variant or target. */
  private static boolean allowsAnyNode(FaultSpec spec) {
    return spec.equals(new FaultSpec(spec.kind(), Optional.empty()));
  }

  /** Returns a kill or a power cut of {@code nodes}, if the user asked for either. */
  private Optional<Fault> crash(List<String> nodes) {
    List<Fault> crashes =
        List.of(
                new Fault(StandardFault.KILL, Target.ONE, nodes),
                new Fault(StandardFault.DISK, DiskShape.LOST_WRITES, nodes))
            .stream()
            .filter(crash -> settings.supported().includes(crash.spec()))
            .filter(crash ->
                settings.kinds().contains(crash.spec())
                    || settings.kinds().contains(new FaultSpec(crash.kind(), Optional.empty())))
            .toList();
    return crashes.isEmpty()
        ? Optional.empty()
        : Optional.of(crashes.get(random.nextInt(crashes.size())));
  }

  /** Returns a time that is neither in the first nor in the last eighth of the main phase. */
  private Duration anyTime() {
    long totalMillis = settings.total().toMillis();
    return Duration.ofMillis(totalMillis / 8 + random.nextLong(1 + totalMillis * 3 / 4));
  }

  private Duration quietTime() {
    Duration time = anyTime();
    for (int i = 1; i < QUIET_TIME_TRIES && isDisturbed(time); i++) {
      time = anyTime();
    }
    return time;
  }

  private boolean isDisturbed(Duration time) {
    return faults.stream()
        .anyMatch(step ->
            step.trigger() instanceof Trigger.At(Duration start)
                && start.compareTo(time) <= 0
                && time.compareTo(start.plus(step.duration()).plus(DOWNTIME)) <= 0);
  }

  private void add(Trigger trigger, Duration duration, Fault fault) {
    added.add(new FaultStep("m" + (added.size() + 1), trigger, duration, fault));
  }
}

package dev.faultline.nemeses.plan;

import dev.faultline.nemeses.Capability;
import dev.faultline.nemeses.Failpoint;
import dev.faultline.nemeses.SiteCall;
import dev.faultline.nemeses.SitePattern;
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
  private static final Duration CRASH_DOWNTIME = Duration.ofMillis(200);

  /** The longest time from the end of a fault to an operation on its node. */
  private static final int MAX_CATCH_UP_GAP_MILLIS = 200;

  private static final Failpoint STALL_NEXT_RENAME =
      new Failpoint(
          Failpoint.Action.STALL,
          Failpoint.Timing.BEFORE,
          SitePattern.any(SiteCall.RENAME),
          1,
          /* isOptional= */ true);

  /** Long enough for an operation to reach its own rename. */
  private static final Duration SNAPSHOT_STALL = Duration.ofMillis(200);

  /** Long enough for the snapshot to be installed first. */
  private static final Duration OPERATION_STALL = Duration.ofMillis(700);

  /** One in this many faults of a fixed duration is followed by an operation. */
  private static final int OPERATION_AFTER_FAULT_ONE_IN = 4;

  private static final int MAX_FAULT_FREE_TIME_DRAWS = 20;

  private final RandomGenerator random;
  private final PlanGenerator.Settings settings;
  private final List<FaultSpec> operations;
  private final List<FaultStep> faults;
  private final FaultGenerator generator;

  private final List<FaultStep> addedSteps = new ArrayList<>();

  private MaintenancePlan(
      FaultPlan plan,
      List<FaultSpec> operations,
      PlanGenerator.Settings settings,
      RandomGenerator random) {
    this.random = random;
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
   * @throws dev.faultline.nemeses.PlanException if the cluster does not support an operation
   */
  public static FaultPlan addTo(
      FaultPlan plan,
      List<FaultSpec> operations,
      PlanGenerator.Settings settings,
      RandomGenerator random) {
    if (operations.isEmpty()) {
      return plan;
    }
    MaintenancePlan maintenance = new MaintenancePlan(plan, operations, settings, random);
    maintenance.addAtRandomTimes();
    plan.steps().forEach(maintenance::maybeAddOperationsAfter);
    List<FaultStep> steps = new ArrayList<>(plan.steps());
    steps.addAll(maintenance.addedSteps);
    return new FaultPlan(steps);
  }

  /**
   * Adds two operations per {@code settings.interval()}. The first of each kind runs undisturbed if
   * there is room, because a run in which an operation never succeeded proves nothing about it.
   */
  private void addAtRandomTimes() {
    long gapMillis = Math.max(MIN_GAP_MILLIS, settings.interval().toMillis() / 2);
    long count =
        Math.max(operations.size(), settings.mainPhaseDuration().toMillis() * 3 / 4 / gapMillis);
    for (int i = 0; i < count; i++) {
      boolean isFirst = i < operations.size();
      Duration time = isFirst ? randomTimePreferringNoFault() : randomTime();
      Fault operation = generateOperation(operations.get(i % operations.size()));
      add(new Trigger.At(time), TIMEOUT, operation);
      if (!isFirst && !operation.nodes().isEmpty() && random.nextBoolean()) {
        Duration delay =
            Duration.ofMillis((long) Math.pow(MAX_CRASH_DELAY_MILLIS, random.nextDouble()));
        crash(operation.nodes())
            .ifPresent(crash -> add(new Trigger.At(time.plus(delay)), CRASH_DOWNTIME, crash));
      }
    }
  }

  /**
   * Adds operations on a single-node fault's node after it ends: all if it lasts for a number of
   * writes, and otherwise sometimes one.
   */
  private void maybeAddOperationsAfter(FaultStep fault) {
    List<String> nodes = fault.fault().nodes();
    boolean isFarBehind = fault.until().filter(EndCondition.Writes.class::isInstance).isPresent();
    if (nodes.size() != 1 || !(isFarBehind || random.nextInt(OPERATION_AFTER_FAULT_ONE_IN) == 0)) {
      return;
    }
    Trigger.Event start = new Trigger.FaultStopped(fault.id());
    int maxGapMillis = MAX_CATCH_UP_GAP_MILLIS;
    if (isFarBehind && settings.supported().capabilities().contains(Capability.FAILPOINTS)) {
      start = stallSnapshot(start, nodes);
      maxGapMillis = (int) SNAPSHOT_STALL.toMillis() / 4;
    }
    // Each runs only once, since a second run could repair the damage of the first.
    for (FaultSpec spec :
        isFarBehind ? operations : List.of(operations.get(random.nextInt(operations.size())))) {
      if (allowsAnyNode(spec)) {
        Duration gap = Duration.ofMillis(random.nextInt(maxGapMillis));
        add(new Trigger.After(start, gap), TIMEOUT, new Fault(spec.kind(), Target.ONE, nodes));
      }
    }
  }

  /**
   * Stalls the first two renames of a node that catches up, and returns the event of the first.
   *
   * <p>A snapshot arrives at an unpredictable time and is installed within milliseconds, so an
   * operation at a fixed time seldom overlaps with it. But both usually write a temporary file and
   * rename it. The first rename therefore shows that the snapshot has arrived. The second is that
   * of an operation which began on the old data, and now finishes after the snapshot is installed.
   */
  private Trigger.Event stallSnapshot(Trigger.Event healed, List<String> nodes) {
    Fault stall = Fault.of(STALL_NEXT_RENAME, nodes);
    String first = add(new Trigger.After(healed, Duration.ZERO), SNAPSHOT_STALL, stall);
    Trigger.Event arrived = new Trigger.FaultStarted(first);
    add(new Trigger.After(arrived, Duration.ZERO), OPERATION_STALL, stall);
    return arrived;
  }

  /** Prefers a named node to the leader, which takes time to look up. */
  private Fault generateOperation(FaultSpec spec) {
    return generator.generate(allowsAnyNode(spec) ? new FaultSpec(spec.kind(), Target.ONE) : spec);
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
  private Duration randomTime() {
    long totalMillis = settings.mainPhaseDuration().toMillis();
    return Duration.ofMillis(totalMillis / 8 + random.nextLong(1 + totalMillis * 3 / 4));
  }

  private Duration randomTimePreferringNoFault() {
    Duration time = randomTime();
    for (int i = 1; i < MAX_FAULT_FREE_TIME_DRAWS && overlapsFault(time); i++) {
      time = randomTime();
    }
    return time;
  }

  private boolean overlapsFault(Duration time) {
    return faults.stream()
        .anyMatch(step ->
            step.trigger() instanceof Trigger.At(Duration start)
                && start.compareTo(time) <= 0
                && time.compareTo(start.plus(step.duration()).plus(CRASH_DOWNTIME)) <= 0);
  }

  /** Adds a step, and returns its id. */
  private String add(Trigger trigger, Duration duration, Fault fault) {
    String id = "m" + (addedSteps.size() + 1);
    addedSteps.add(new FaultStep(id, trigger, duration, fault));
    return id;
  }
}

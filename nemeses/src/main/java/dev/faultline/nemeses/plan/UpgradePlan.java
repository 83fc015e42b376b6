package dev.faultline.nemeses.plan;

import dev.faultline.checkers.Labelled;
import dev.faultline.nemeses.PlanException;
import dev.faultline.nemeses.fault.Fault;
import dev.faultline.nemeses.fault.StandardFault;
import dev.faultline.nemeses.fault.Variant.UpgradeShape;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Generates the steps of a rolling upgrade, which are added to a plan of other faults.
 *
 * <p>The nodes take their turns in a random order, spread over the main phase. The upgrade pauses
 * once while the cluster has both versions, because most upgrade bugs need traffic between them.
 */
public final class UpgradePlan {
  /** Whether and when nodes return to the original version. */
  public enum Rollback implements Labelled {
    NONE,
    /** Upgrade some of the nodes, roll them back, and then upgrade all. */
    MIXED,
    /** Upgrade all nodes, and then roll all back. */
    FULL
  }

  /** The length of a pause, in the intervals between two restarts. */
  private static final int PAUSE_SLOTS = 2;

  private static final long MIN_DOWN_MILLIS = 100;
  private static final long MAX_DOWN_MILLIS = 1_000;

  private final List<Fault> restarts = new ArrayList<>();

  /** The time slot of each restart. Slot 0 is left free, so that the old version writes data. */
  private final List<Integer> slots = new ArrayList<>();

  private int nextSlot = 1;

  private UpgradePlan() {}

  /**
   * Returns {@code plan} with a rolling upgrade of {@code nodes}. The same random numbers give the
   * same steps.
   *
   * @param mainPhaseDuration the duration of the main phase
   * @throws PlanException if a mixed cluster is to be rolled back, but there is only one node
   */
  public static FaultPlan addTo(
      FaultPlan plan,
      List<String> nodes,
      Rollback rollback,
      Duration mainPhaseDuration,
      RandomGenerator random) {
    if (rollback == Rollback.MIXED && nodes.size() < 2) {
      throw new PlanException(
          "--upgrade-rollback mixed needs at least two nodes to upgrade",
          "Use more nodes, or --upgrade-rollback full.");
    }
    UpgradePlan upgrade = new UpgradePlan();
    if (rollback == Rollback.MIXED) {
      List<String> rolledBackNodes =
          shuffled(nodes, random).subList(0, random.nextInt(1, nodes.size()));
      upgrade.scheduleRestarts(rolledBackNodes, UpgradeShape.FORWARD);
      upgrade.skipIdleSlots();
      upgrade.scheduleRestarts(shuffled(rolledBackNodes, random), UpgradeShape.ROLLBACK);
    }
    List<String> order = shuffled(nodes, random);
    int firstBatchSize = random.nextInt(1, Math.max(2, nodes.size()));
    upgrade.scheduleRestarts(order.subList(0, firstBatchSize), UpgradeShape.FORWARD);
    upgrade.skipIdleSlots();
    upgrade.scheduleRestarts(order.subList(firstBatchSize, order.size()), UpgradeShape.FORWARD);
    if (rollback == Rollback.FULL) {
      upgrade.skipIdleSlots();
      upgrade.scheduleRestarts(shuffled(nodes, random), UpgradeShape.ROLLBACK);
    }
    List<FaultStep> steps = new ArrayList<>(plan.steps());
    steps.addAll(upgrade.buildTimedSteps(mainPhaseDuration, random));
    return new FaultPlan(steps);
  }

  private static List<String> shuffled(List<String> nodes, RandomGenerator random) {
    List<String> order = new ArrayList<>(nodes);
    Collections.shuffle(order, random);
    return order;
  }

  private void scheduleRestarts(List<String> nodes, UpgradeShape direction) {
    for (String node : nodes) {
      restarts.add(new Fault(StandardFault.UPGRADE, direction, List.of(node)));
      slots.add(nextSlot++);
    }
  }

  private void skipIdleSlots() {
    nextSlot += PAUSE_SLOTS;
  }

  private List<FaultStep> buildTimedSteps(Duration mainPhaseDuration, RandomGenerator random) {
    long slotMillis = mainPhaseDuration.toMillis() / (nextSlot + 1);
    long maxDownMillis = Math.clamp(slotMillis / 3, MIN_DOWN_MILLIS, MAX_DOWN_MILLIS);
    List<FaultStep> steps = new ArrayList<>();
    for (int i = 0; i < restarts.size(); i++) {
      long atMillis = slots.get(i) * slotMillis + random.nextLong(1 + slotMillis / 4);
      steps.add(
          new FaultStep(
              "u" + (i + 1),
              new Trigger.At(Duration.ofMillis(atMillis)),
              Duration.ofMillis(random.nextLong(MIN_DOWN_MILLIS, maxDownMillis + 1)),
              restarts.get(i)));
    }
    return steps;
  }
}

package dev.faultline.harness.explain;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import java.util.List;
import java.util.Optional;
import java.util.stream.DoubleStream;

/**
 * Estimates how likely each fault is to have caused the damage. This only decides which replays
 * come first.
 */
final class FaultOdds {
  /** The faults of a group divide its weight among them. */
  private enum Group {
    HIT_OPERATION(40),
    PLANNED_DURING(25),
    RANDOM_DURING(15),
    PLANNED_OTHER(15),
    RANDOM_OTHER(2);

    final int weight;

    Group(int weight) {
      this.weight = weight;
    }
  }

  private static final double NO_FAULT_WEIGHT = 2;

  private FaultOdds() {}

  /**
   * Returns a weight for the case that no fault is needed, followed by one for each of {@code
   * faults}.
   */
  static double[] of(List<TimedFault> faults, Optional<OperationPath> path) {
    List<Group> groups = faults.stream().map(fault -> groupOf(fault, path)).toList();
    Multiset<Group> sizes = LinkedHashMultiset.create(groups);
    return DoubleStream.concat(
            DoubleStream.of(NO_FAULT_WEIGHT),
            groups.stream().mapToDouble(group -> (double) group.weight / sizes.count(group)))
        .toArray();
  }

  private static Group groupOf(TimedFault fault, Optional<OperationPath> path) {
    if (path.isPresent() && path.get().faults().stream().anyMatch(fault::is)) {
      return Group.HIT_OPERATION;
    }
    if (path.isEmpty()
        || !fault.overlaps(path.get().operation().startNanos(), path.get().endNanos())) {
      return fault.planned().isPresent() ? Group.PLANNED_OTHER : Group.RANDOM_OTHER;
    }

    return fault.planned().isPresent() ? Group.PLANNED_DURING : Group.RANDOM_DURING;
  }
}

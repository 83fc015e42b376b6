package dev.faultline.harness.explain;

import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.harness.shrink.FindingMatcher;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.harness.simulation.InjectedFault;
import dev.faultline.nemeses.plan.FaultStep;
import dev.faultline.results.FaultDescription;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A planned or random fault of a replay. Times are on the run's clock.
 *
 * @param nanos when it first affected the nodes. A call fault does so only when it hits.
 * @param inPlaceNanos when its injection was complete
 * @param planned empty for a random fault of the simulator
 */
record TimedFault(
    long nanos,
    long inPlaceNanos,
    long endNanos,
    List<String> nodes,
    String description,
    Optional<FaultWindow> planned) {

  /** Returns the faults between the start of the workload and the violation, in order. */
  static List<TimedFault> allIn(Replay replay) {
    List<String> steps = replay.candidate().plan().steps().stream().map(FaultStep::id).toList();
    List<TimedFault> faults = new ArrayList<>();
    FindingMatcher.faultsBefore(replay.violation())
        .filter(fault -> steps.contains(fault.id()))
        .forEach(fault -> faults.add(of(fault, replay.violation())));
    // Random faults are suppressed by their time, so simultaneous ones count as one.
    Map<Long, TimedFault> random = new TreeMap<>();
    long mainPhaseNanos = replay.mainPhaseNanos();
    for (InjectedFault fault : replay.capture().faults()) {
      if (fault.kind() != InjectedFault.Kind.LOST_WRITE && fault.nanos() >= mainPhaseNanos) {
        long nanos = fault.nanos() - replay.offsetNanos();
        random.merge(
            nanos,
            new TimedFault(
                nanos,
                nanos,
                nanos + fault.durationNanos(),
                List.of(fault.node()),
                SuspectedFault.describe(fault, nanos),
                Optional.empty()),
            TimedFault::and);
      }
    }
    faults.addAll(0, random.values());
    faults.sort(Comparator.comparingLong(TimedFault::nanos));
    return faults;
  }

  static TimedFault of(FaultWindow fault, Violation violation) {
    return new TimedFault(
        FaultDescription.isCallFault(fault)
            ? fault.startNanos()
            : violation.history().timeNanos(fault.startEvent()),
        fault.startNanos(),
        fault.isStopped() ? fault.stopNanos() : violation.nanos(),
        fault.targets(),
        SuspectedFault.describe(fault),
        Optional.of(fault));
  }

  private TimedFault and(TimedFault other) {
    return new TimedFault(
        nanos,
        inPlaceNanos,
        Math.max(endNanos, other.endNanos),
        Stream.concat(nodes.stream(), other.nodes.stream()).toList(),
        description + ", with " + other.description,
        planned);
  }

  boolean is(FaultWindow window) {
    return planned.filter(window::equals).isPresent();
  }

  boolean overlaps(long fromNanos, long toNanos) {
    return nanos <= toNanos && fromNanos <= endNanos;
  }
}

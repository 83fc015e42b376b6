package dev.faultline.checkers.faults;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers what the faults of a run may have done to a store. Times are history indexes. */
public final class Disruptions {

  private final List<FaultWindow> faults;
  private final List<Phase> powerFailures;
  private final int firstPossibleCompactionEvent;

  private Disruptions(FaultWindows windows) {
    this.faults =
        windows.windows().stream()
            .filter(fault -> fault.effect() != FaultWindow.Effect.SKIPPED)
            .toList();
    this.powerFailures =
        windows.phases().stream().filter(phase -> phase.name().equals(Phase.POWER_FAILED)).toList();
    // A compaction that reported an error counts as skipped, but may still have taken effect.
    this.firstPossibleCompactionEvent =
        windows.windows().stream()
            .filter(fault -> fault.attributes().custom())
            .mapToInt(FaultWindow::startEvent)
            .min()
            .orElse(Integer.MAX_VALUE);
  }

  public static Disruptions of(History history) {
    return new Disruptions(FaultWindows.of(history));
  }

  /**
   * Returns whether the nemesis may have compacted the store before {@code event}, by a maintenance
   * operation or a custom fault.
   */
  public boolean mayHaveCompacted(int event) {
    return firstPossibleCompactionEvent < event;
  }

  /** Returns whether {@code node} may have crashed or lost its power between two events. */
  public boolean mayHaveRestarted(@Nullable String node, int fromEvent, int toEvent) {
    return node != null
        && (faults.stream()
                .filter(fault -> fault.attributes().restarts() && fault.targets().contains(node))
                .anyMatch(fault -> fault.isActiveBetween(fromEvent, toEvent))
            || powerFailures.stream()
                .filter(phase -> phase.event() >= fromEvent && phase.event() <= toEvent)
                .anyMatch(
                    phase -> Members.elements(phase.value(), Phase.NODES).contains(Json.of(node))));
  }
}

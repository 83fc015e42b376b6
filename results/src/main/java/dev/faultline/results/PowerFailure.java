package dev.faultline.results;

import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.results.text.NumberText;
import dev.faultline.results.text.ScreenText;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A power failure of unmodified servers that the simulator injected as a background fault, outside
 * the fault plan.
 *
 * @param timeNanos when it happened, on the run's clock
 * @param nodes the nodes that restarted immediately, with the data that they had synced
 */
public record PowerFailure(long timeNanos, List<String> nodes) {

  private static final int MAX_SHOWN = 3;

  /** Returns a run's power failures in chronological order. */
  public static List<PowerFailure> allIn(FaultWindows nemesis) {
    return nemesis.phases().stream()
        .filter(phase -> phase.name().equals(Phase.POWER_FAILED))
        .map(phase ->
            new PowerFailure(
                phase.timeNanos(),
                Members.elements(phase.value(), Phase.NODES).stream()
                    .map(node -> node instanceof Json.Text(String name) ? name : "?")
                    .toList()))
        .toList();
  }

  /**
   * Describes up to three power failures, preferring those that affected the most nodes, and then
   * the latest.
   */
  static String describe(List<PowerFailure> all) {
    String shown =
        all.reversed().stream()
            .sorted(Comparator.comparingInt(failure -> -failure.nodes.size()))
            .limit(MAX_SHOWN)
            .sorted(Comparator.comparingLong(PowerFailure::timeNanos))
            .map(failure ->
                ScreenText.nonBreaking(
                    ScreenText.joinWithAnd(failure.nodes)
                        + " at "
                        + NumberText.roundedSeconds(failure.timeNanos)))
            .collect(Collectors.joining("; "));
    int others = all.size() - MAX_SHOWN;
    return others > 0 ? shown + "; and " + NumberText.count(others) + " more" : shown;
  }
}

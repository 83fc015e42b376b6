package dev.faultline.results;

import dev.faultline.checkers.faults.FaultObservations;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import dev.faultline.results.text.NumberText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the nodes and services that no fault hit, about whose failure a run shows nothing. */
public final class FaultCoverage {

  /** The function of the event that lists the services of a Compose file that are not nodes. */
  public static final String SUPPORTING_SERVICES = "supporting-services";

  private FaultCoverage() {}

  /**
   * Lists the nodes and services that no fault hit. Returns empty if there are none, or if the run
   * had no faults at all.
   */
  static Optional<String> describeGaps(List<String> nodes, History history) {
    FaultWindows windows = FaultWindows.of(history);
    List<FaultWindow> effective =
        windows.windows().stream()
            .filter(fault -> fault.effect() == FaultWindow.Effect.EFFECTIVE)
            .toList();
    if (effective.isEmpty()) {
      return Optional.empty();
    }
    List<String> missed = new ArrayList<>(nodes);
    effective.forEach(
        fault -> missed.removeAll(fault.targets().isEmpty() ? nodes : fault.targets()));
    effective.forEach(fault -> missed.removeAll(fault.attributes().peers()));
    PowerFailure.allIn(windows).forEach(failure -> missed.removeAll(failure.nodes()));
    List<String> parts = new ArrayList<>();
    if (!missed.isEmpty()) {
      parts.add(String.join(", ", missed));
    }
    List<String> services = supportingServices(history);
    if (!services.isEmpty()) {
      parts.add("services that are not nodes (see --services): " + String.join(", ", services));
    }
    List<Json> steps = unstartedSteps(history);
    if (!steps.isEmpty()) {
      parts.add(
          "%s did not start (%s: %s)"
              .formatted(
                  NumberText.count(steps.size(), "fault"),
                  Members.text(steps.getFirst(), "id"),
                  FaultObservations.read(steps.getFirst())));
    }
    return parts.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", parts));
  }

  /**
   * Returns the stop events of steps that never started, as when an awaited event does not occur.
   */
  private static List<Json> unstartedSteps(History history) {
    Set<String> started = new HashSet<>();
    List<Json> steps = new ArrayList<>();
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) >= 0) {
        continue;
      }
      String id = Members.text(history.value(i), "id");
      if (history.f(i).equals("start")) {
        started.add(id);
      } else if (history.f(i).equals("stop") && !id.isEmpty() && !started.contains(id)) {
        steps.add(history.value(i));
      }
    }
    return steps;
  }

  /** Returns the services that are not nodes, from an event that precedes all operations. */
  private static List<String> supportingServices(History history) {
    for (int i = 0; i < history.size() && history.process(i) < 0; i++) {
      if (history.f(i).equals(SUPPORTING_SERVICES)) {
        return Members.elements(history.value(i)).stream()
            .map(name -> name instanceof Json.Text(String text) ? text : "")
            .toList();
      }
    }
    return List.of();
  }
}

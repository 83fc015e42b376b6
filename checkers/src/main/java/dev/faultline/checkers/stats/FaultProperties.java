package dev.faultline.checkers.stats;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.faults.FaultObservations;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Members;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The properties that each requested kind of fault took effect. */
record FaultProperties(History history, FaultWindows faults) {
  /** Returns a property for each kind of fault that was requested, planned or injected. */
  List<Property> all(List<String> requested) {
    List<String> planned = faults.plannedFaults();
    List<Property> properties = new ArrayList<>();
    Stream.concat(planned.stream(), faults.windows().stream().map(FaultWindow::fault))
        .distinct()
        .forEach(kind -> properties.add(judge(kind, planned.contains(kind))));
    List<String> omitted = requested.stream().filter(kind -> !planned.contains(kind)).toList();
    if (faults.phase(Phase.MAIN).isPresent()) {
      String detail = "--duration is too short for these faults: " + String.join(", ", omitted);
      omitted.forEach(kind ->
          properties.add(Property.notShown(RunProperties.effectOf(kind), Cause.TOO_SHORT, detail)));
    }
    faults
        .phase(Phase.MAIN)
        .map(main -> Members.texts(main.value(), StatsChecker.TRIGGERED_STEPS))
        .filter(steps -> !steps.isEmpty())
        .map(this::judgeSequences)
        .ifPresent(properties::add);
    return properties;
  }

  private Property judgeSequences(List<String> triggeredSteps) {
    String name = "fault sequences advance";
    List<FaultWindow> steps =
        faults.windows().stream().filter(window -> triggeredSteps.contains(window.id())).toList();
    long effective = countEffective(steps);
    return effective > 0
        ? Property.held(name, effective)
        : Property.notShown(
            name,
            Cause.FAULT,
            "no step that continues a fault sequence took effect" + observationSuffix(steps));
  }

  private static long countEffective(List<FaultWindow> steps) {
    return steps.stream().filter(step -> step.effect() == FaultWindow.Effect.EFFECTIVE).count();
  }

  private Property judge(String kind, boolean isRequired) {
    List<FaultWindow> windows =
        faults.windows().stream().filter(window -> window.fault().equals(kind)).toList();
    String ineffective =
        windows.stream()
            .filter(window -> window.effect() == FaultWindow.Effect.INEFFECTIVE)
            .map(window ->
                "fault %s (%s%s) had no effect%s"
                    .formatted(
                        window.id(),
                        kind,
                        window.detail().isEmpty() ? "" : ", " + window.detail(),
                        observationSuffix(List.of(window))))
            .collect(Collectors.joining("; "));
    if (!ineffective.isEmpty()) {
      return Property.notShown(RunProperties.effectOf(kind), Cause.FAULT, ineffective);
    }
    long effective = countEffective(windows);
    if (effective > 0) {
      return windows.stream().anyMatch(this::lacksProbe)
          ? Property.notShown(
              RunProperties.effectOf(kind), Cause.UNCHECKED, "it was started, but has no 'probe'")
          : Property.held(RunProperties.effectOf(kind), effective);
    }
    String detail =
        "the planned fault "
            + kind
            + (windows.isEmpty()
                ? " never began"
                : " never took effect" + observationSuffix(windows));
    return isRequired
        ? Property.notShown(RunProperties.effectOf(kind), Cause.FAULT, detail)
        : Property.rare(RunProperties.effectOf(kind), 0, detail);
  }

  private boolean lacksProbe(FaultWindow window) {
    return window.isStopped() && observationSinceStart(window).contains(FaultObservations.NO_PROBE);
  }

  /**
   * Returns a colon and the nemesis's most frequent observation about {@code windows}, or an empty
   * string if there is none.
   */
  private String observationSuffix(List<FaultWindow> windows) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    windows.stream()
        .filter(FaultWindow::isStopped)
        .map(this::observationSinceStart)
        .filter(observation -> !observation.isEmpty())
        .forEach(observation -> counts.merge(observation, 1, Integer::sum));
    return counts.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .map(mostFrequent ->
            mostFrequent.getValue() == windows.size()
                ? ": " + mostFrequent.getKey()
                : ": %s (%s of %s times)"
                    .formatted(mostFrequent.getKey(), mostFrequent.getValue(), windows.size()))
        .orElse("");
  }

  /**
   * Returns the observation in a fault's stop event, without the prefix that repeats its start
   * event, such as which node was leader.
   */
  private String observationSinceStart(FaultWindow window) {
    String before = FaultObservations.read(history.value(window.startEvent())) + "; ";
    String observation = FaultObservations.read(history.value(window.stopEvent()));
    return observation.startsWith(before) ? observation.substring(before.length()) : observation;
  }
}

package dev.faultline.results.series;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.faults.DiskLosses;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.FileSystemType;
import dev.faultline.checkers.history.History;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The circumstances of a run's violations.
 *
 * @param system see {@link Signature#system}
 * @param trigger the ids of the faults that took effect before the last violation
 * @param fileSystems those on which its power losses can happen; empty if they lost nothing
 */
public record RunContext(
    String system, Conditions conditions, List<String> trigger, List<String> fileSystems) {
  static final List<String> ONLY_POSIX = List.of(FileSystemType.POSIX.label());

  public static RunContext of(String system, History history, List<CheckResult> results) {
    List<Finding> violations =
        results.stream().flatMap(result -> result.violations().stream().limit(1)).toList();
    int end =
        violations.stream()
            .mapToInt(each -> each.events().stream().max(Integer::compare).orElse(history.size()))
            .max()
            .orElse(-1);
    DiskLosses losses = DiskLosses.beforeViolation(history, results);
    List<String> fileSystems =
        losses.needsPosix()
            ? ONLY_POSIX
            : losses.fileSystems().stream().map(FileSystemType::label).toList();
    return new RunContext(
        system,
        Conditions.of(history, results),
        FaultWindows.of(history).windows().stream()
            .filter(fault ->
                fault.effect() == FaultWindow.Effect.EFFECTIVE && fault.startEvent() <= end)
            .map(FaultWindow::id)
            .toList(),
        losses.losses().isEmpty() ? List.of() : fileSystems);
  }

  /** Returns the identifier that accepts each of the run's {@code symptoms}, if one does. */
  public Map<Identity, String> accepted(List<Identity> symptoms, Set<String> acceptedIds) {
    Map<Identity, String> accepted = new LinkedHashMap<>();
    Harm.group(symptoms)
        .forEach((harm, group) -> {
          Optional<String> id =
              new Signature(system, harm, conditions)
                  .acceptedAs(acceptedIds).stream().map(Signature::id).findFirst();
          group.forEach(symptom ->
              id.or(() -> symptom.acceptedAs(acceptedIds))
                  .ifPresent(found -> accepted.put(symptom, found)));
        });
    return accepted;
  }
}

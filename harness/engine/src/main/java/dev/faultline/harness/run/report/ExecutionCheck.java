package dev.faultline.harness.run.report;

import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.RunProperties;
import dev.faultline.checkers.commands.CommandsChecker;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.service.ClientErrors;
import dev.faultline.harness.run.events.NemesisEvents;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Checks that Faultline, the clients and the machine did their part in a run.
 *
 * @param failure why the run was aborted. The history lacks this if it could not be written, or had
 *     already ended
 * @param wasOverloaded whether the machine was overloaded
 * @param unchecked what the run cannot check because of how its nodes are built and executed
 */
public record ExecutionCheck(
    Optional<Property> failure, boolean wasOverloaded, List<Property> unchecked) {
  /** The name of the result. */
  public static final String NAME = "execution";

  /** The check of a run about which only its history is known. */
  public static final ExecutionCheck OF_HISTORY =
      new ExecutionCheck(Optional.empty(), false, List.of());

  /** On an overloaded machine, a fault counts only if the system served this recently. */
  private static final Duration RECENT_SERVICE_WINDOW = Duration.ofSeconds(5);

  /**
   * Returns the checkers' {@code results} with their properties, followed by this check's result.
   */
  List<CheckResult> complete(List<CheckResult> results, History history) {
    FaultWindows faults = FaultWindows.of(history);
    Property completion = failure.orElseGet(() -> completion(faults));
    List<Property> own = new ArrayList<>(List.of(completion, clients(history)));
    // Test commands may take any time, so a period without a success means nothing.
    if (wasOverloaded && !results.getFirst().checker().equals(CommandsChecker.NAME)) {
      own.add(serviceDuringFaults(history));
    }
    own.addAll(unchecked);
    boolean machineFailed =
        completion.cause() == Cause.MACHINE
            || (faults.phase(Phase.UNRECOVERED).isPresent()
                && RunProperties.of(results).has(Cause.MACHINE));
    List<CheckResult> all = new ArrayList<>();
    for (CheckResult result : results) {
      all.add(
          Property.attach(
              result,
              Property.allIn(result).stream()
                  .map(property ->
                      isDueToMachine(property, machineFailed)
                          ? Property.notShown(property.name(), Cause.MACHINE, property.detail())
                          : property)
                  .toList()));
    }
    all.add(
        Property.attach(
            new CheckOutcome(List.of(), "the run completed", null)
                .toResult(NAME, System.nanoTime()),
            own));
    return List.copyOf(all);
  }

  /**
   * A busy machine excuses a checker's timeout. It excuses the system only if it also kept the run
   * from reaching a recovered cluster.
   */
  private boolean isDueToMachine(Property property, boolean machineFailed) {
    Cause cause = property.cause();
    return cause == Cause.UNDECIDED
        ? machineFailed || wasOverloaded
        : machineFailed
            && (cause == Cause.UNFINISHED
                || cause == Cause.UNAVAILABLE
                || cause == Cause.UNREADABLE
                || cause == Cause.PENDING);
  }

  private static Property completion(FaultWindows faults) {
    Optional<Phase> stopped = faults.phase(NemesisEvents.STOPPED);
    if (stopped.isPresent()) {
      String cause = Members.text(stopped.get().value(), "cause");
      return Property.notShown(
          RunProperties.COMPLETION,
          cause.isEmpty() ? Cause.UNFINISHED : Cause.ofLabel(cause),
          "the run was cut short: " + Members.text(stopped.get().value(), "reason"));
    }
    return faults.phase(Phase.MAIN).isPresent() && faults.phase(Phase.END).isEmpty()
        ? Property.notShown(
            RunProperties.COMPLETION,
            Cause.UNFINISHED,
            faults.phase(Phase.HEAL).isEmpty()
                ? "the history ends before the faults were healed"
                : "the history ends before the run was over")
        : Property.held(RunProperties.COMPLETION, 1);
  }

  private static Property clients(History history) {
    for (int event = 0; event < history.size(); event++) {
      OperationError error = history.error(event);
      if (error != null && error.code().equals(ClientErrors.DEFECT)) {
        return Property.notShown(
            RunProperties.CLIENTS, Cause.CLIENT, "a client broke its contract: " + error.message());
      }
    }
    return Property.held(RunProperties.CLIENTS, OutcomeCounts.of(history).total());
  }

  /** Not shown if all faults of one kind hit a system that had already stopped serving. */
  static Property serviceDuringFaults(History history) {
    NavigableSet<Long> successes = new TreeSet<>();
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) >= 0 && history.type(i) == EventType.OK) {
        successes.add(history.timeNanos(i));
      }
    }
    Map<String, Boolean> served = new LinkedHashMap<>();
    for (FaultWindow fault : FaultWindows.of(history).windows()) {
      Long next = successes.ceiling(fault.startNanos() - RECENT_SERVICE_WINDOW.toNanos());
      served.merge(
          fault.fault(),
          next != null && (!fault.isStopped() || next <= fault.stopNanos()),
          Boolean::logicalOr);
    }
    served.values().removeIf(wasServed -> wasServed);
    String name = "service during faults";
    return served.isEmpty()
        ? Property.held(name, successes.size())
        : Property.notShown(
            name,
            Cause.MACHINE,
            "no operation succeeded during or shortly before these faults: "
                + String.join(", ", served.keySet()));
  }
}

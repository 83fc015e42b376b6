package dev.faultline.harness.explain;

import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.harness.shrink.FindingMatcher;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.results.explain.Explanation;
import dev.faultline.results.explain.LikelyCause;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Weighs the history, the replay and the experiments, to choose what an explanation shows first.
 */
final class Diagnosis {
  private static final int MAX_MESSAGES = 12;

  private final Violation violation;
  private final Optional<TraceAnalysis> trace;
  private final Optional<Experiments> experiments;
  private final Optional<OperationPath> path;
  private final Optional<DamagedOperation> damaged;

  /** Creates a diagnosis. A run that was not replayed has no trace and no experiments. */
  Diagnosis(Violation violation, Optional<TraceAnalysis> trace, Optional<Experiments> experiments) {
    this.violation = violation;
    this.trace = trace;
    this.experiments = experiments;
    this.path = trace.flatMap(TraceAnalysis::path);
    this.damaged =
        path.map(OperationPath::operation)
            .or(() -> DamagedOperation.candidates(violation).stream().findFirst());
  }

  Optional<DamagedOperation> damagedOperation() {
    return damaged;
  }

  /** Returns the nodes whose logs matter most. */
  List<String> nodes() {
    return path.map(OperationPath::callers)
        .or(() -> damaged.map(DamagedOperation::nodes))
        .or(() -> trace.map(TraceAnalysis::nodes))
        .orElseGet(violation::nodes);
  }

  /**
   * Returns a loss that the experiments confirm, or else a plausible one, unless the operation's
   * calls show the damage.
   */
  Optional<SuspectedLoss> decisiveLoss() {
    List<SuspectedLoss> losses = trace.map(TraceAnalysis::losses).orElse(List.of());
    boolean callsShowDamage = path.filter(each -> !each.observations().isEmpty()).isPresent();
    return experiments
        .flatMap(results -> losses.stream().filter(results::confirms).findFirst())
        .or(() ->
            losses.stream()
                .filter(loss -> !callsShowDamage && loss.explains(violation))
                .findFirst());
  }

  LikelyCause likelyCause(LogAnalysis logs) {
    Optional<SuspectedLoss> loss = decisiveLoss();
    Optional<Integer> operation =
        damaged
            .map(DamagedOperation::position)
            .or(() -> trace.flatMap(analysis -> loss.flatMap(analysis::operationThatWrote)))
            .or(() -> violation.impossibleInvocation().map(violation.history()::place));
    List<String> observations =
        new ArrayList<>(path.map(OperationPath::observations).orElse(List.of()));
    if (path.filter(each -> !each.decisiveCalls().isEmpty()).isEmpty()) {
      trace
          .flatMap(analysis -> operation.map(analysis::observations))
          .ifPresent(observations::addAll);
    }
    loss.map(SuspectedLoss::describe).ifPresent(observations::add);
    return new LikelyCause(
        operation.orElse(null),
        damaged.filter(each -> !each.isCertain()).isPresent(),
        observations,
        faults(),
        path.map(each -> each.mostImportant(MAX_MESSAGES)).orElse(List.of()),
        damaged.map(each -> logs.about(each, nodes())).orElse(List.of()));
  }

  /**
   * Returns the faults that the experiments confirm, and then the others that met the damaged
   * operation.
   */
  private List<String> faults() {
    Map<String, String> conclusions = new LinkedHashMap<>();
    experiments.stream()
        .flatMap(each -> each.causes().stream())
        .filter(Explanation.Cause::matters)
        .forEach(cause -> conclusions.put(cause.fault(), cause.conclusion() + ": "));
    List<FaultWindow> met = trace.map(TraceAnalysis::callFaults).orElse(List.of());
    if (met.isEmpty() && conclusions.isEmpty() && damaged.isPresent()) {
      met = FindingMatcher.faultsBefore(violation).filter(damaged.get()::overlaps).toList();
    }
    met.forEach(fault -> conclusions.putIfAbsent(SuspectedFault.describe(fault), ""));
    return conclusions.entrySet().stream().map(each -> each.getValue() + each.getKey()).toList();
  }
}

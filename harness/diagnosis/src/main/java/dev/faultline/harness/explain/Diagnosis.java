package dev.faultline.harness.explain;

import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.harness.shrink.FindingMatcher;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.harness.system.StoryStep;
import dev.faultline.results.explain.Explanation;
import dev.faultline.results.explain.LikelyCause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Weighs the history, the replay and the experiments, to choose what an explanation shows first.
 */
final class Diagnosis {
  /** The label of a fault that replays have not confirmed. */
  static final String GUESS = "guess";

  private static final int MAX_MESSAGES = 12;

  private final Violation violation;
  private final Optional<TraceAnalysis> trace;
  private final Optional<Experiments> experiments;
  private final Optional<CauseSearch> search;
  private final Optional<DecisiveFault> decisive;
  private final Optional<OperationPath> path;
  private final Optional<DamagedOperation> damaged;

  /** Creates a diagnosis. A run that was not replayed has no trace and no experiments. */
  Diagnosis(
      Violation violation,
      Optional<TraceAnalysis> trace,
      Optional<CauseSearch> search,
      Optional<Experiments> experiments) {
    this.search = search;
    this.decisive = search.flatMap(CauseSearch::result);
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
    List<SuspectedLoss> losses =
        trace.map(TraceAnalysis::losses).orElse(List.of()).stream()
            .filter(loss ->
                decisive.isEmpty() || loss.powerLoss().nanos() >= decisive.get().fault().nanos())
            .filter(loss ->
                decisive.isEmpty()
                    || decisive.get().fault().nodes().contains(loss.powerLoss().node()))
            .toList();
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
    Identifiers identifiers =
        path.map(OperationPath::identifiers)
            .or(() -> damaged.map(DamagedOperation::identifiers))
            .orElseGet(() -> new Identifiers(List.of()));
    return new LikelyCause(
        operation.orElse(null),
        damaged.filter(each -> !each.isCertain()).isPresent(),
        observations,
        faults(),
        path.map(each -> each.mostImportant(MAX_MESSAGES)).orElse(List.of()),
        damaged.map(each -> logs.about(each, identifiers, nodes())).orElse(List.of()),
        logs.exceptionAbout(identifiers, decisive.map(DecisiveFault::exceptions).orElse(List.of()))
            .orElse(null));
  }

  /**
   * Returns the faults that the experiments confirm, and then as guesses the others that met the
   * damaged operation.
   */
  private List<String> faults() {
    if (decisive.isPresent()) {
      return List.of(decisive.get().describe());
    }
    // The experiments count any violation of the same kind, so they do not show what did one
    // particular damage.
    Map<String, String> conclusions = new LinkedHashMap<>();
    experiments.stream()
        .flatMap(each -> each.causes().stream())
        .filter(Explanation.Cause::matters)
        .forEach(cause ->
            conclusions.put(cause.fault(), search.isPresent() ? GUESS : cause.conclusion()));
    List<FaultWindow> met = trace.map(TraceAnalysis::faultsOnPath).orElse(List.of());
    if (met.isEmpty() && conclusions.isEmpty() && damaged.isPresent()) {
      met = FindingMatcher.faultsBefore(violation).filter(damaged.get()::overlaps).toList();
    }
    met.stream()
        .filter(fault -> search.isEmpty() || !search.get().hasRuledOut(fault))
        .forEach(fault -> conclusions.putIfAbsent(SuspectedFault.describe(fault), GUESS));
    return conclusions.entrySet().stream()
        .map(each -> each.getValue() + ": " + each.getKey())
        .toList();
  }

  /** Returns the faults that were tested. A decisive fault is the only one. */
  List<Explanation.Cause> causes() {
    return decisive
        .map(each -> List.of(each.comparison()))
        .or(() -> experiments.map(Experiments::causes))
        .orElse(List.of());
  }

  /**
   * Returns {@code story} with the decisive or suspected fault, which a long story may have left
   * out.
   */
  List<Explanation.Step> complete(List<StoryStep> story) {
    Stream<Explanation.Step> missing =
        decisive
            .map(DecisiveFault::fault)
            .or(() ->
                path.flatMap(OperationPath::receiverCrash)
                    .map(crash -> TimedFault.of(crash, violation)))
            .stream()
            .filter(fault -> story.stream().noneMatch(step -> step.nanos() == fault.inPlaceNanos()))
            .map(fault ->
                new Explanation.Step(fault.inPlaceNanos(), "fault: " + fault.description()));
    return Stream.concat(
            missing, story.stream().map(step -> new Explanation.Step(step.nanos(), step.text())))
        .sorted(Comparator.comparingLong(Explanation.Step::nanos))
        .toList();
  }
}

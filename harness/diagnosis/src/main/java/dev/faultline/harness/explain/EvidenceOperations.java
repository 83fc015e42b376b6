package dev.faultline.harness.explain;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.harness.ByteText;
import dev.faultline.harness.shrink.Violation;
import dev.faultline.results.OperationText;
import dev.faultline.results.explain.Explanation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Describes the operations that prove a violation. */
final class EvidenceOperations {
  private static final int MAX_VALUE_LENGTH = 200;

  private EvidenceOperations() {}

  static List<Explanation.Operation> explain(
      Violation violation,
      Optional<DamagedOperation> damaged,
      Optional<TraceAnalysis> trace,
      boolean hasClientProgram) {
    History history = violation.history();
    OperationText text = new OperationText(history, MAX_VALUE_LENGTH);
    List<Explanation.Operation> operations = new ArrayList<>();
    for (int invocation :
        TraceAnalysis.shownOperations(violation, damaged).stream().sorted().toList()) {
      int completion = history.counterpart(invocation);
      Json.Obj metadata = completion < 0 ? null : history.meta(completion);
      int index = history.place(invocation);
      String route =
          hasClientProgram && !OperationText.isRerouted(history, invocation)
              ? trace.flatMap(analysis -> analysis.responder(index)).orElse("")
              : OperationText.route(history, invocation);
      operations.add(
          new Explanation.Operation(
              index,
              history.timeNanos(invocation),
              summarize(text, invocation, route),
              metadata == null ? "" : ByteText.shorten(JsonWriter.toString(metadata)),
              violation.impossibleInvocation().equals(Optional.of(invocation)),
              trace.map(analysis -> analysis.observations(index)).orElse(List.of())));
    }
    return operations;
  }

  /** Describes an operation: {@code client 1 to n2: read k1 7: ok}. */
  static String summarize(OperationText text, int invocation) {
    return summarize(text, invocation, OperationText.route(text.history(), invocation));
  }

  private static String summarize(OperationText text, int invocation, String route) {
    History history = text.history();
    String call =
        String.join(
            " ",
            history.f(invocation),
            Objects.toString(history.key(invocation), ""),
            text.value(invocation));
    return "%s%s: %s: %s"
        .formatted(
            history.clientName(history.process(invocation)),
            route.isEmpty() ? "" : " to " + route,
            call.replace("  ", " ").strip(),
            OperationText.label(text.outcome(invocation)));
  }
}

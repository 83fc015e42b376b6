package dev.faultline.harness.doctor;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.OutcomeCounts;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.checkers.stats.FrequentErrors;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Whether a control run had the expected result, and if not, the likely mistakes in the set-up.
 *
 * @param advice sentences for the user: likely mistakes, or caveats if the control passed
 */
public record Diagnosis(boolean passed, List<String> advice) {

  private static final String DATA_DIRECTORY_ADVICE =
      "The system probably stores data outside {data}. Pass {data} as its data directory under 'arguments' or 'environment', or set the image's data directory. With a Compose file, host directories and supporting services are not wiped.";

  /**
   * Diagnoses a finished control run.
   *
   * @param results the results of all checkers, starting with that of the workload
   */
  public static Diagnosis of(
      ControlRun control, Verdict verdict, History history, List<CheckResult> results) {
    return switch (control) {
      case NO_FAULTS -> diagnoseNoFaultsRun(verdict, history, results);
      case DATA_LOSS -> diagnoseDataLossRun(verdict, history, results);
    };
  }

  private static Diagnosis failed(String advice) {
    return new Diagnosis(false, List.of(advice));
  }

  private static Diagnosis diagnoseNoFaultsRun(
      Verdict verdict, History history, List<CheckResult> results) {
    List<String> advice = new ArrayList<>();
    OutcomeCounts.byFunction(history)
        .forEach((function, counts) -> {
          if (counts.ok() == 0) {
            advice.add(neverSucceededAdvice(history, function));
          }
        });
    if (verdict instanceof Verdict.Invalid) {
      advice.add(explainViolation(history, results));
    }
    return new Diagnosis(verdict instanceof Verdict.Valid, advice);
  }

  private static String neverSucceededAdvice(History history, String function) {
    IntStream events =
        IntStream.range(0, history.size()).filter(event -> history.f(event).equals(function));
    String commonestError =
        FrequentErrors.mostFrequent(history, events)
            .flatMap(errors -> errors.getFirst().message().lines().findFirst())
            .map(message -> " (" + message + ")")
            .orElse("");
    return "No '%s' succeeded%s. Check its request or statement in the system file, or its method in the driver."
        .formatted(function, commonestError);
  }

  private static String explainViolation(History history, List<CheckResult> results) {
    CheckResult workload = results.getFirst();
    if (!(workload.verdict() instanceof Verdict.Invalid)) {
      return "A node exited or stopped serving without any fault. Check 'program' and 'arguments' against the node's log, and run the server in the foreground.";
    }
    if (workload.checker().equals(RulesChecker.NAME)) {
      return "A rule is violated without any fault. Check that it holds for the initial state, and while other operations are in progress.";
    }
    return diagnoseReads(history)
        .or(() ->
            workload.violations().stream()
                .flatMap(finding -> adviceFor(finding).stream())
                .findFirst())
        .orElse(
            "Either this is a real bug, or the system guarantees less than the workload checks. Reads from followers or caches are a common cause; see --workload and --consistency-model.");
  }

  /** Recognizes reads that never see any write, or only the writes of their own node. */
  private static Optional<String> diagnoseReads(History history) {
    Map<List<Object>, Set<String>> writers = new LinkedHashMap<>();
    Set<String> readers = new LinkedHashSet<>();
    boolean sawValue = false;
    boolean sawOtherNode = false;
    for (int event = 0; event < history.size(); event++) {
      if (history.process(event) < 0) {
        continue;
      }
      String node = String.valueOf(history.node(event));
      Json value = history.value(event);
      Json stored =
          value instanceof Json.Array(List<Json> pair) && pair.size() == 2
              ? pair.getLast()
              : value; // A compare-and-set stores its second value.
      List<Object> entry = List.of(history.keyNumber(event), stored);
      boolean mayStore = OutcomeCounts.isWrite(history, event) || history.f(event).equals("cas");
      if (history.type(event) == EventType.INVOKE && mayStore) {
        writers.computeIfAbsent(entry, _ -> new LinkedHashSet<>()).add(node);
      } else if (history.type(event) == EventType.OK && history.f(event).equals("read")) {
        readers.add(node);
        if (!value.equals(Json.NULL)) {
          sawValue = true;
          sawOtherNode |= !writers.getOrDefault(entry, Set.of()).contains(node);
        }
      }
    }
    if (readers.isEmpty() || sawOtherNode) {
      return Optional.empty();
    }
    if (!sawValue) {
      return Optional.of(
          "Every read found its key empty. Check that 'read' and 'write' use the same key, and that 'value' points to the value in the response.");
    }
    return readers.size() == 1
        ? Optional.empty()
        : Optional.of(
            "Each node returned only the values that were written through it, so the nodes do not form one cluster. Pass the peers' addresses under 'arguments', or use one node (run: {nodes: 1}).");
  }

  private static Optional<String> adviceFor(Finding finding) {
    if (finding.is(ObjectAnomaly.GARBAGE_READ) || finding.is(ObjectAnomaly.FUTURE_READ)) {
      return Optional.of(
          "A read returned a value that no client had written. Check that 'value' points to the value in the response, and that no data survives from earlier runs outside {data}.");
    }
    if (finding.is(ObjectAnomaly.ABORTED_READ)) {
      return Optional.of(
          "A write took effect although its response counts as a definite failure. Remove that response from 'failed'.");
    }
    if (finding.is(ObjectAnomaly.FALSE_REFUSAL) || finding.is(ObjectAnomaly.LOST_UPDATE)) {
      return Optional.of(
          "Compare-and-set gave a wrong answer. Check the 'cas' request and the response that counts as a mismatch, or use --cas 0.");
    }
    return Optional.empty();
  }

  private static Diagnosis diagnoseDataLossRun(
      Verdict verdict, History history, List<CheckResult> results) {
    CheckResult workload = results.getFirst();
    return switch (verdict) {
      case Verdict.Unknown _ -> new Diagnosis(false, List.of());
      case Verdict.Valid _ ->
          new Diagnosis(
              false,
              workload.checker().equals(RulesChecker.NAME)
                  ? List.of(
                      "The rules also hold for an empty system. Add a rule that compares a result with the number or sum of acknowledged operations.",
                      "If there is such a rule: " + DATA_DIRECTORY_ADVICE)
                  : List.of(DATA_DIRECTORY_ADVICE));
      case Verdict.Invalid _ when hasViolationBeforeWipe(history, workload) ->
          failed(
              "The violation occurred before the wipe, so the nodes may have started with the data of the first control. "
                  + DATA_DIRECTORY_ADVICE);
      case Verdict.Invalid _ ->
          new Diagnosis(
              true,
              workload.verdict() instanceof Verdict.Invalid
                  ? List.of()
                  : List.of(
                      "The workload's own checker found nothing, so this does not show that the workload would notice lost data."));
    };
  }

  private static boolean hasViolationBeforeWipe(History history, CheckResult workloadResult) {
    int wipe =
        FaultWindows.of(history).windows().stream()
            .mapToInt(FaultWindow::startEvent)
            .min()
            .orElse(history.size());
    return workloadResult.violations().stream()
        .map(Finding::events)
        .anyMatch(events ->
            !events.isEmpty()
                && events.stream().allMatch(event -> completionEventIndex(history, event) < wipe));
  }

  private static int completionEventIndex(History history, int event) {
    return Math.max(event, history.counterpart(event));
  }
}

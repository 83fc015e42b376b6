package dev.faultline.harness.cli;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.automatic.CombinedVerdict;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.Synonyms;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.json.Members;
import dev.faultline.checkers.linearizability.Call;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Model;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.checkers.recognition.ModelTable;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.checkers.transactions.Workload;
import dev.faultline.nemeses.NearestName;
import dev.faultline.results.FindingEvidence;
import dev.faultline.results.text.ScreenText;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Prints the result of {@code check} for one file: the verdict with a summary, followed by the
 * evidence.
 */
record CheckScreen(PrintWriter out, int width) {

  /**
   * A width that disables wrapping, so that a program reading the output finds each sentence on one
   * line.
   */
  static final int UNLIMITED_WIDTH = Integer.MAX_VALUE;

  /**
   * Maximum number of transactional violations shown. Such histories often contain several kinds.
   */
  private static final int MAX_TRANSACTION_FINDINGS = 3;

  /** Maximum number of violating keys shown, which is the number that the checker explains. */
  private static final int MAX_KEYS = 5;

  /**
   * Maximum number of operations printed in full in linearizations. Above it, only their positions
   * in the history are printed.
   */
  private static final int MAX_LISTED_OPERATIONS = 50;

  /**
   * Prints the result of checking {@code file}, including {@code hint} as advice to the user unless
   * it is null.
   */
  void show(Path file, HistoryCheck.Result checked, @Nullable String hint) {
    CheckResult result = checked.result();
    String summary = result.summary();
    printWrapped(
        result.verdict().word() + "  ",
        ScreenText.nonBreaking(file.toString())
            + ": "
            + summary
            + truncationNote(checked.truncatedAfter()));
    if (result.verdict() instanceof Verdict.Unknown(String reason) && !summary.contains(reason)) {
      printWrapped("  ", reason);
    }
    if (hint != null) {
      printWrapped("  ", hint);
    }
    String layout = Members.text(result.details(), CheckResult.LAYOUT);
    if (!layout.isEmpty()) {
      printWrapped("  read as  ", layout);
    }
    showOrders(result, checked.history());
    List<Finding> violations = result.violations();
    if (violations.isEmpty()) {
      return;
    }
    if (checked.history() != null) {
      showKeyViolations(summary, violations, checked.history());
    } else {
      showTransactionViolations(summary, violations);
    }
  }

  private static String truncationNote(@Nullable Integer lastCompleteEvent) {
    if (lastCompleteEvent == null) {
      return "";
    }
    return lastCompleteEvent < 0
        ? "; the file is truncated within its first event"
        : "; the file is truncated after event "
            + lastCompleteEvent
            + ", so later events were not checked";
  }

  private void showKeyViolations(String summary, List<Finding> violations, History history) {
    FindingEvidence evidence = new FindingEvidence(history);
    for (Finding finding : violations.stream().limit(1).toList()) {
      showClaimUnlessInSummary(summary, finding);
      evidence.lines(finding, "with --json", width).forEach(out::println);
      if (finding.is(RulesChecker.RuleAnomaly.WRONG_ANSWER)) {
        finding.lines().forEach(line -> printWrapped("  ", line));
      }
    }
    violations.stream()
        .skip(1)
        .limit(MAX_KEYS - 1)
        .forEach(finding -> printWrapped("  also     ", finding.claim()));
  }

  private void showTransactionViolations(String summary, List<Finding> violations) {
    for (Finding finding : violations.stream().limit(MAX_TRANSACTION_FINDINGS).toList()) {
      showClaimUnlessInSummary(summary, finding);
      finding.lines().forEach(line -> printWrapped("    " + indentation(line), line));
    }
    int more = violations.size() - MAX_TRANSACTION_FINDINGS;
    if (more > 0) {
      out.println("  … and " + more + " more; use --json to see all");
    }
  }

  private static String indentation(String line) {
    return " ".repeat(line.length() - line.stripLeading().length());
  }

  private void showClaimUnlessInSummary(String summary, Finding finding) {
    if (!summary.contains(finding.claim())) {
      printWrapped("  ", finding.claim());
    }
  }

  /** Prints the linearizations or the commit order that {@code --order} requested, if any. */
  void showOrders(CheckResult result, @Nullable History history) {
    Map<String, Json> details = result.details().members();
    if (details.get(TransactionChecker.ORDER_LINES) instanceof Json.Array(List<Json> lines)) {
      out.println("  order:");
      for (Json line : lines) {
        ScreenText.fold("    " + ((Json.Text) line).value(), width).forEach(out::println);
      }
    } else if (details.get("orders") instanceof Json.Obj(Map<String, Json> orders)) {
      long operations =
          orders.values().stream().mapToLong(order -> historyPositions(order).size()).sum();
      orders.forEach((key, order) -> {
        List<Integer> positions = historyPositions(order);
        String prefix = "  order" + (key.isEmpty() ? "" : " of " + key) + ":";
        if (operations <= MAX_LISTED_OPERATIONS
            && history != null
            && containsAll(history, positions)) {
          out.println(prefix);
          new FindingEvidence(history)
              .operationLines(positions)
              .forEach(line -> ScreenText.fold(line, width).forEach(out::println));
        } else {
          out.println(prefix + " " + JsonWriter.toString(order));
        }
      });
    }
    if (!details.containsKey(TransactionChecker.ORDER_LINES)
        && details.get("snapshots") instanceof Json.Array snapshots) {
      out.println("  commits in each snapshot: " + JsonWriter.toString(snapshots));
    }
    if (details.get("keysWithoutOrder") instanceof Json.Array(List<Json> keys)) {
      for (Json key : keys) {
        String name = key instanceof Json.Text(String text) && !text.isEmpty() ? " of " + text : "";
        out.println(
            "  order"
                + name
                + ": one exists, but it was not found within the time and memory limits");
      }
    }
  }

  /**
   * Returns whether {@code positions} is non-empty and {@code history} contains the events at all
   * of those positions. A history that was checked in parts retains only the evidence for
   * violations.
   */
  private static boolean containsAll(History history, List<Integer> positions) {
    return !positions.isEmpty()
        && positions.stream().allMatch(position -> history.indexOf(position) >= 0);
  }

  private static List<Integer> historyPositions(Json order) {
    List<Integer> positions = new ArrayList<>();
    if (order instanceof Json.Array(List<Json> values)) {
      for (Json value : values) {
        if (value instanceof Json.Int(long position)) {
          positions.add(Math.toIntExact(position));
        }
      }
    }
    return positions;
  }

  private void printWrapped(String prefix, String text) {
    ScreenText.wrap(prefix, text, width).forEach(out::println);
  }

  /**
   * Returns advice on another model or workload that may give another verdict, or null if there is
   * no such advice.
   *
   * @param requestedModel the model that the user specified, or null if it was detected from the
   *     history
   */
  static @Nullable String hint(@Nullable String requestedModel, HistoryCheck.Result checked) {
    if (checked.result().verdict() instanceof Verdict.Invalid && checked.history() != null) {
      return preloadHint(requestedModel, checked.history());
    }
    if (!(checked.result().verdict() instanceof Verdict.Unknown)) {
      return null;
    }
    if (requestedModel == null) {
      return checked.result().details().members().get(CombinedVerdict.CANDIDATES)
              instanceof Json.Obj(Map<String, Json> candidates)
          ? modelChoiceHint(candidates)
          : null;
    }
    History history = checked.history();
    return Models.named(requestedModel).isEmpty() || history == null
        ? null
        : alternativeModelHint(Models.named(requestedModel).orElseThrow(), history);
  }

  /**
   * Names the model with an unknown start, if a short check finds the whole history valid for it.
   */
  private static @Nullable String preloadHint(@Nullable String requestedModel, History history) {
    Budget budget = new Budget(Duration.ofMillis(500), Budget.standard().memoryBytes());
    return history
        .origin()
        .flatMap(_ ->
            Optional.ofNullable(requestedModel)
                .or(() -> ModelTable.recognise(history).candidateNames().stream().findFirst()))
        .map(name -> name + (name.contains("=") ? "," : "=") + "found")
        .filter(name ->
            Models.named(name)
                .filter(model ->
                    new LinearizabilityChecker(model).check(history, budget).verdict()
                        instanceof Verdict.Valid)
                .isPresent())
        .map(
            "if the system held data before the test, the model is %s, which accepts this history"
                ::formatted)
        .orElse(null);
  }

  /**
   * Returns a "did you mean" hint if the history calls an unknown function whose name is close to a
   * known one.
   */
  private static Optional<String> spellingHint(@Nullable History history) {
    Set<String> called = new TreeSet<>();
    for (int i = 0; history != null && i < history.size(); i++) {
      if (history.process(i) >= 0) {
        called.add(history.f(i));
      }
    }
    return called.stream()
        .filter(f -> !Synonyms.names().contains(Synonyms.canonical(f)))
        .flatMap(f ->
            NearestName.of(f.toLowerCase(Locale.ROOT), Synonyms.names())
                .map(name -> "did you mean '" + name + "' instead of '" + f + "'?")
                .stream())
        .findFirst();
  }

  private static String modelChoiceHint(Map<String, Json> verdictsByModel) {
    return verdictsByModel.entrySet().stream()
        .map(candidate ->
            "%s (%s)"
                .formatted(
                    optionToSelect(candidate.getKey()), ((Json.Text) candidate.getValue()).value()))
        .collect(Collectors.joining(" or ", "choose one: ", ""));
  }

  private static String optionToSelect(String modelOrWorkloadName) {
    return (Workload.named(modelOrWorkloadName).isPresent() ? "--workload " : "--model ")
        + modelOrWorkloadName;
  }

  /**
   * Suggests another model, or a spelling correction, if {@code requestedModel} does not support
   * every operation in the history. Returns null if there is no suggestion.
   */
  private static @Nullable String alternativeModelHint(Model<?> requestedModel, History history) {
    for (int i = 0; i < history.size(); i++) {
      if (history.type(i) == EventType.INVOKE) {
        Call call = new Call(history.f(i), history.value(i), Json.NULL, Call.Answer.UNKNOWN);
        if (Models.problem(requestedModel, call, history.process(i)) != null) {
          List<String> fitting = ModelTable.recognise(history).candidateNames();
          return fitting.isEmpty()
              ? spellingHint(history).orElse(null)
              : "its operations look like those of %s: omit --model, or use %s"
                  .formatted(fitting.getFirst(), optionToSelect(fitting.getFirst()));
        }
      }
    }
    return null;
  }
}

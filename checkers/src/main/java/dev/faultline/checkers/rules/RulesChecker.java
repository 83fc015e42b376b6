package dev.faultline.checkers.rules;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Budget;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckOutcome;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Plurals;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.faults.Phase;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that every result of a rule's query satisfies the rule's condition. For each violated
 * rule, the finding shows the last correct result, the first wrong one, and the operations that
 * were open in between. If the condition compares a list with the history ({@link Occurrences}),
 * the finding shows the offending operation instead.
 */
public final class RulesChecker implements Checker {

  public static final String NAME = "rules";

  /** The function name of a rule's query. The operation's key is the name of the rule. */
  public static final String EXPECT = "expect";

  private static final String REQUEST_META_KEY = "request";
  private static final String FIELD_META_KEY = "field";

  /** The kinds of finding of this checker. */
  public enum RuleAnomaly implements Finding.Kind {
    WRONG_ANSWER("Rule violated"),
    /** A list lacks the value of an acknowledged operation. */
    LOST_EFFECT("Lost operation"),
    /** A list contains the value of one operation more than once. */
    DUPLICATE_EFFECT("Operation applied more than once"),
    /** A list contains the value of an operation that failed. */
    REFUSED_BUT_APPLIED("Refused operation applied");

    private final String title;

    RuleAnomaly(String title) {
      this.title = title;
    }

    @Override
    public String title() {
      return title;
    }
  }

  /**
   * Orders invocations by how likely their operations are to have violated a rule. Those with an
   * unknown outcome come first, then successful ones, then failed ones. Within each group the
   * slowest come first, because they are the ones that retried or waited during a fault.
   */
  public static Comparator<Integer> mostSuspiciousFirst(History history) {
    Comparator<Integer> byOutcome =
        Comparator.comparingInt(invocation -> {
          int end = history.counterpart(invocation);
          return switch (end < 0 ? EventType.INFO : history.type(end)) {
            case INFO, INVOKE -> 0;
            case OK -> 1;
            case FAIL -> 2;
          };
        });
    return byOutcome
        .thenComparingLong(invocation -> -duration(history, invocation))
        .thenComparing(Comparator.reverseOrder());
  }

  /**
   * Returns the invocations of all operations between a query that violated its rule, given by its
   * invocation, and the last one that did not. The finding lists only some of them.
   */
  public static List<Integer> possibleCauses(History history, int violatingQuery) {
    return new ViolationWindow(history, history.counterpart(violatingQuery)).operations();
  }

  /** Returns an operation's duration in nanoseconds or, without timestamps, in events. */
  private static long duration(History history, int invocation) {
    int end = history.counterpart(invocation);
    if (end < 0) {
      return Long.MAX_VALUE;
    }
    return history.hasTimes()
        ? history.timeNanos(end) - history.timeNanos(invocation)
        : end - invocation;
  }

  /**
   * Describes the result of a successful query, given its completion, as in {@code GET /audit
   * returned duplicates=1, expected 0}.
   */
  public static String describe(History history, int completion) {
    Json meta = Objects.requireNonNullElse(history.meta(completion), Json.NULL);
    String field = Members.text(meta, FIELD_META_KEY);
    Condition condition = conditionOfQuery(history, completion);
    Json result = history.value(completion);
    return "%s returned %s, expected %s"
        .formatted(
            request(history, completion),
            Occurrences.parse(condition.text()).isPresent()
                ? Plurals.of(Members.elements(result).size(), "value")
                : (field.isEmpty() ? "" : field + "=") + Condition.formatResult(result),
            condition);
  }

  /** Returns the request or statement of the query that ended with {@code completion}. */
  static String request(History history, int completion) {
    String request =
        Members.text(
            Objects.requireNonNullElse(history.meta(completion), Json.NULL), REQUEST_META_KEY);
    return request.isEmpty() ? "the query" : request;
  }

  private static Condition conditionOfQuery(History history, int completion) {
    return QueryStage.conditionOf(history.value(history.counterpart(completion)));
  }

  /**
   * Returns the {@code meta} with which a driver records how it got an answer, so that a finding
   * can name the operation.
   *
   * @param request the request or statement that was sent, such as {@code GET /audit}
   * @param pointer the JSON pointer to the answer within the response; empty for the whole response
   */
  public static Json.Obj meta(String request, String pointer) {
    Json.Obj meta =
        new Json.Obj(Map.of(REQUEST_META_KEY, Json.of(request.strip().replaceAll("\\s+", " "))));
    return pointer.isEmpty()
        ? meta
        : meta.with(FIELD_META_KEY, Json.of(pointer.replaceFirst("^/", "")));
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean needsReads() {
    return true;
  }

  @Override
  public CheckResult check(Recording recording, Budget budget) {
    long startNanos = System.nanoTime();
    Evaluation evaluation = new Evaluation(recording.history());
    long successfulQueries =
        evaluation.successfulQueries.values().stream().mapToLong(Long::longValue).sum();
    List<String> uncheckedRules =
        evaluation.successfulQueries.entrySet().stream()
            .filter(rule -> rule.getValue() == 0)
            .map(Map.Entry::getKey)
            .map(rule -> rule + evaluation.errors.getOrDefault(rule, ""))
            .toList();
    String inconclusiveReason =
        evaluation.conditionError != null
            ? evaluation.conditionError
            : evaluation.successfulQueries.isEmpty()
                ? describeMissingQueries(recording.history())
                : uncheckedRules.isEmpty()
                    ? evaluation.incompleteReason()
                    : "no query succeeded for rule " + String.join(", ", uncheckedRules);
    CheckResult result =
        new CheckOutcome(
                evaluation.violations.values().stream().flatMap(List::stream).toList(),
                "%s held in %s"
                    .formatted(
                        Plurals.of(evaluation.successfulQueries.size(), "rule"),
                        Plurals.of(successfulQueries, "query", "queries")),
                inconclusiveReason)
            .with("rules", evaluation.successfulQueries.size())
            .with("answers", successfulQueries)
            .toResult(NAME, startNanos)
            .dependingOnDurations(recording.history());
    return evaluation.successfulQueries.isEmpty()
        ? Property.withCause(result, Cause.CONFIGURATION)
        : Property.attach(result, evaluation.properties(inconclusiveReason));
  }

  /** A run whose operations all fail ends before its final queries, so their error is the cause. */
  private static String describeMissingQueries(History history) {
    OperationError error = null;
    boolean hasSuccess = false;
    for (int i = 0; i < history.size(); i++) {
      if (history.process(i) >= 0) {
        hasSuccess |= history.type(i) == EventType.OK;
        error = error == null ? history.error(i) : error;
      }
    }
    return (hasSuccess || error == null)
        ? "the history checks no rule: it has no '" + EXPECT + "' operations"
        : "no operation succeeded, so no rule was checked; the first error was %s (%s)"
            .formatted(
                error.code(), error.message().strip().lines().findFirst().orElse("no message"));
  }

  private static final class Evaluation {
    private final FindingFactory findingFactory;
    private final History history;

    /** The number of successful queries of each rule. */
    private final Map<String, Long> successfulQueries = new LinkedHashMap<>();

    /** The last error of each rule's query, formatted for messages. */
    private final Map<String, String> errors = new HashMap<>();

    /** The findings of each violated rule, from its first wrong result. */
    private final Map<String, List<Finding>> violations = new LinkedHashMap<>();

    private final Map<Occurrences, OccurrenceCheck> listChecks = new LinkedHashMap<>();
    private final Map<String, OccurrenceCheck> listChecksByRule = new HashMap<>();

    /** The latest result of each rule and node, if it was wrong but proved no violation. */
    private final Map<String, Integer> pendingResults = new LinkedHashMap<>();

    /** The rules that were queried before the final phase. */
    private final Set<String> continuousRules = new HashSet<>();

    /** The index of the event at which the clients had stopped. */
    private final int finalPhase;

    /** The error message for an invalid condition, or null if all are valid. */
    private @Nullable String conditionError;

    Evaluation(History history) {
      this.history = history;
      this.findingFactory = new FindingFactory(history);
      this.finalPhase =
          FaultWindows.of(history).phase(Phase.FINAL).map(Phase::event).orElse(history.size());
      for (int event = 0; event < history.size(); event++) {
        if (history.process(event) != Event.NEMESIS) {
          evaluateIfRuleQuery(event);
        }
      }
    }

    private void evaluateIfRuleQuery(int event) {
      if (!history.f(event).equals(EXPECT)) {
        return;
      }
      String rule = findingFactory.key(event);
      if (event < finalPhase) {
        continuousRules.add(rule);
      }
      successfulQueries.merge(rule, history.type(event) == EventType.OK ? 1L : 0L, Long::sum);
      OperationError error = history.error(event);
      if (error != null) {
        errors.put(rule, " (" + (error.message().isEmpty() ? error.code() : error.message()) + ")");
      }
      if (history.type(event) == EventType.OK && !violations.containsKey(rule)) {
        try {
          List<Finding> findings = check(rule, conditionOfQuery(history, event), event);
          QueryStage stage = QueryStage.of(history.value(history.counterpart(event)));
          List<Finding> proven =
              findings.stream()
                  .filter(stage::proves)
                  .map(finding -> withWaitingTime(finding, rule, event))
                  .toList();
          // Work that was still pending before a rollback is not excused by its completion after
          // it.
          String ruleAndNode = rule + " " + history.node(event) + " " + (event < finalPhase);
          if (!proven.isEmpty()) {
            violations.put(rule, proven);
          } else if (findings.isEmpty()) {
            pendingResults.remove(ruleAndNode);
          } else {
            pendingResults.put(ruleAndNode, event);
          }
        } catch (IllegalArgumentException e) {
          conditionError = "the rule " + rule + " has an invalid condition: " + e.getMessage();
        }
      }
    }

    private List<Finding> check(String rule, Condition condition, int completion) {
      Optional<Occurrences> occurrences = Occurrences.parse(condition.text());
      if (occurrences.isPresent()) {
        OccurrenceCheck list =
            listChecks.computeIfAbsent(
                occurrences.get(), each -> new OccurrenceCheck(history, each));
        listChecksByRule.put(rule, list);
        return list.findings(rule, completion);
      }
      return condition.holdsFor(history.value(completion))
          ? List.of()
          : List.of(wrongAnswerFinding(rule, condition, completion));
    }

    /** Adds the waiting time to {@code finding}, if a longer wait could have avoided it. */
    private Finding withWaitingTime(Finding finding, String rule, int completion) {
      if (continuousRules.contains(rule) || !QueryStage.mayBePendingWork(finding)) {
        return finding;
      }
      List<String> lines = new ArrayList<>(finding.lines());
      lines.add(
          "The rule was checked %s. If background work may take longer, use 'eventually' with a longer 'within'."
              .formatted(waitingTime(completion)));
      return finding.withLines(lines);
    }

    private String waitingTime(int completion) {
      return completion < finalPhase
          ? "at " + findingFactory.timeOf(completion)
          : Duration.ofNanos(history.timeNanos(completion) - history.timeNanos(finalPhase))
                  .toSeconds()
              + " s after the clients stopped";
    }

    /**
     * Returns a property for each rule. {@code reason} says why some rule was not shown to hold.
     */
    List<Property> properties(@Nullable String reason) {
      List<Property> properties = new ArrayList<>();
      successfulQueries.forEach((rule, answers) -> {
        String name = "rule " + rule;
        List<Finding> findings = violations.get(rule);
        Cause cause = causeOfDoubt(rule, answers);
        if (findings != null) {
          properties.add(Property.violated(name, findings.getFirst().claim()));
        } else {
          properties.add(
              cause == null || reason == null
                  ? Property.held(name, answers)
                  : Property.notShown(name, cause, reason));
        }
      });
      return properties;
    }

    private @Nullable Cause causeOfDoubt(String rule, long answers) {
      OccurrenceCheck list = listChecksByRule.get(rule);
      if (conditionError != null || (list != null && list.uncheckedReason().isPresent())) {
        return Cause.CONFIGURATION;
      }
      if (answers == 0) {
        return Cause.UNREADABLE;
      }
      if (pendingResults.values().stream().map(findingFactory::key).anyMatch(rule::equals)) {
        return Cause.PENDING;
      }
      return list != null && !list.hasAcknowledged() ? Cause.UNAVAILABLE : null;
    }

    @Nullable String incompleteReason() {
      if (pendingResults.isEmpty()) {
        return listChecks.values().stream()
            .flatMap(each -> each.uncheckedReason().stream())
            .findFirst()
            .orElse(vacuousReason());
      }
      int completion = pendingResults.values().iterator().next();
      return "work may still be pending: the rule %s did not hold %s (%s). Set its 'within' to the time after which this is a violation"
          .formatted(
              findingFactory.key(completion),
              waitingTime(completion),
              describe(history, completion));
    }

    /** Returns why a condition on lists held trivially, or null if none did. */
    private @Nullable String vacuousReason() {
      return listChecks.entrySet().stream()
          .filter(each -> !each.getValue().hasAcknowledged())
          .map(each ->
              "no "
                  + each.getKey().operation()
                  + " succeeded, so there was nothing to look for"
                  + hintOnAccepted())
          .findFirst()
          .orElse(null);
    }

    private String hintOnAccepted() {
      for (int event = 0; event < history.size(); event++) {
        OperationError error = history.error(event);
        if (error != null && error.code().equals("http-202")) {
          return "; if 202 Accepted is a promise, add 'acknowledged: 202' under 'http'";
        }
      }
      return "";
    }

    private Finding wrongAnswerFinding(String rule, Condition condition, int completion) {
      String sentence =
          "%s (rule %s, %s at %s)"
              .formatted(
                  describe(history, completion),
                  rule,
                  findingFactory.client(completion),
                  findingFactory.timeOf(completion));
      ViolationWindow window = new ViolationWindow(history, completion);
      return findingFactory
          .finding(
              RuleAnomaly.WRONG_ANSWER,
              rule,
              RuleAnomaly.WRONG_ANSWER.headline(sentence),
              window.events())
          .withLines(window.lines())
          .with(About.NOTHING.withWhich(condition + " (" + rule + ")"));
    }
  }
}

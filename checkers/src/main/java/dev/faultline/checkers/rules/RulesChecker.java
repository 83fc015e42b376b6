package dev.faultline.checkers.rules;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Counted;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Judgement;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Witness;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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

  private static final String REQUEST = "request";
  private static final String FIELD = "field";

  /** The kinds of finding of this checker. */
  public enum Breach implements Finding.Kind {
    WRONG_ANSWER("Rule violated"),
    /** A list lacks the value of an acknowledged operation. */
    LOST_EFFECT("Lost operation"),
    /** A list contains the value of one operation more than once. */
    DUPLICATE_EFFECT("Operation applied more than once"),
    /** A list contains the value of an operation that failed. */
    REFUSED_BUT_APPLIED("Refused operation applied");

    private final String title;

    Breach(String title) {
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
    String field = Members.text(meta, FIELD);
    Condition condition = condition(history, completion);
    Json answer = history.value(completion);
    return "%s returned %s, expected %s"
        .formatted(
            request(history, completion),
            Occurrences.parse(condition.text()).isPresent()
                ? Counted.of(Members.elements(answer).size(), "value")
                : (field.isEmpty() ? "" : field + "=") + Condition.describeAnswer(answer),
            condition);
  }

  /** Returns the request or statement of the query that ended with {@code completion}. */
  static String request(History history, int completion) {
    String request =
        Members.text(Objects.requireNonNullElse(history.meta(completion), Json.NULL), REQUEST);
    return request.isEmpty() ? "the query" : request;
  }

  private static Condition condition(History history, int completion) {
    return new Condition(Condition.describeAnswer(history.value(history.counterpart(completion))));
  }

  /**
   * Returns the {@code meta} with which a driver records how it got an answer, so that a finding
   * can name the operation.
   *
   * @param request the request or statement that was sent, such as {@code GET /audit}
   * @param pointer the JSON pointer to the answer within the response; empty for the whole response
   */
  public static Json.Obj meta(String request, String pointer) {
    Json.Obj meta = new Json.Obj(Map.of(REQUEST, Json.of(request.strip().replaceAll("\\s+", " "))));
    return pointer.isEmpty() ? meta : meta.with(FIELD, Json.of(pointer.replaceFirst("^/", "")));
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
    Reading reading = new Reading(recording.history());
    long answers = reading.answers.values().stream().mapToLong(Long::longValue).sum();
    List<String> silent =
        reading.answers.entrySet().stream()
            .filter(rule -> rule.getValue() == 0)
            .map(Map.Entry::getKey)
            .map(rule -> rule + reading.errors.getOrDefault(rule, ""))
            .toList();
    String missing =
        reading.unreadable != null
            ? reading.unreadable
            : reading.answers.isEmpty()
                ? "the history checks no rule: it has no '" + EXPECT + "' operations"
                : silent.isEmpty()
                    ? reading.unexercised()
                    : "no query succeeded for rule " + String.join(", ", silent);
    return new Judgement(
            reading.broken.values().stream().flatMap(List::stream).toList(),
            "%s held in %s"
                .formatted(
                    Counted.of(reading.answers.size(), "rule"),
                    Counted.of(answers, "query", "queries")),
            missing)
        .with("rules", reading.answers.size())
        .with("answers", answers)
        .by(NAME, startNanos);
  }

  private static final class Reading {
    private final Witness witness;
    private final History history;

    /** The number of successful queries of each rule. */
    private final Map<String, Long> answers = new LinkedHashMap<>();

    /** The last error of each rule's query, formatted for messages. */
    private final Map<String, String> errors = new HashMap<>();

    /** The findings of each violated rule, from its first wrong result. */
    private final Map<String, List<Finding>> broken = new LinkedHashMap<>();

    private final Map<Occurrences, OccurrenceCheck> listChecks = new LinkedHashMap<>();

    /** The error message for an invalid condition, or null if all are valid. */
    private @Nullable String unreadable;

    Reading(History history) {
      this.history = history;
      this.witness = new Witness(history);
      for (int event = 0; event < history.size(); event++) {
        if (history.process(event) != Event.NEMESIS) {
          see(event);
        }
      }
    }

    private void see(int event) {
      if (!history.f(event).equals(EXPECT)) {
        return;
      }
      String rule = witness.key(event);
      answers.merge(rule, history.type(event) == EventType.OK ? 1L : 0L, Long::sum);
      OperationError error = history.error(event);
      if (error != null) {
        errors.put(rule, " (" + (error.message().isEmpty() ? error.code() : error.message()) + ")");
      }
      if (history.type(event) == EventType.OK && !broken.containsKey(rule)) {
        try {
          List<Finding> findings = check(rule, condition(history, event), event);
          if (!findings.isEmpty()) {
            broken.put(rule, findings);
          }
        } catch (IllegalArgumentException e) {
          unreadable = "the rule " + rule + " has an invalid condition: " + e.getMessage();
        }
      }
    }

    private List<Finding> check(String rule, Condition condition, int answer) {
      Optional<Occurrences> ofList = Occurrences.parse(condition.text());
      if (ofList.isPresent()) {
        return listChecks
            .computeIfAbsent(ofList.get(), each -> new OccurrenceCheck(history, each))
            .findings(rule, answer);
      }
      return condition.holdsFor(history.value(answer))
          ? List.of()
          : List.of(finding(rule, condition, answer));
    }

    /** Returns why a condition on lists held trivially, or null if none did. */
    @Nullable String unexercised() {
      return listChecks.entrySet().stream()
          .filter(each -> !each.getValue().hasAcknowledged())
          .map(each ->
              "no " + each.getKey().operation() + " succeeded, so there was nothing to look for")
          .findFirst()
          .orElse(null);
    }

    private Finding finding(String rule, Condition condition, int answer) {
      String sentence =
          "%s (rule %s, %s at %s)"
              .formatted(
                  describe(history, answer), rule, witness.client(answer), witness.at(answer));
      ViolationWindow window = new ViolationWindow(history, answer);
      return witness
          .finding(
              Breach.WRONG_ANSWER, rule, Breach.WRONG_ANSWER.headline(sentence), window.events())
          .withLines(window.lines())
          .with(About.NOTHING.withWhich(condition + " (" + rule + ")"));
    }
  }
}

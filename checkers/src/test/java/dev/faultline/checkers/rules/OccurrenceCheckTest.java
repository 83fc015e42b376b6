package dev.faultline.checkers.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.rules.RulesChecker.RuleAnomaly;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules that compare a list with the operations of the history. */
class OccurrenceCheckTest {

  private static final String EXACTLY_ONCE = "each order.id exactly once";

  private final Script script = new Script().key(null);

  private void list(String condition, String values) {
    script.key("orders").invoke(9, "expect", '"' + condition + '"').ok(9, values).key(null);
  }

  private static CheckResult check(Script script) {
    return new RulesChecker().check(script.history(), Budget.standard());
  }

  @Test
  void aLostOperationIsNamedWithTheOthers() {
    script
        .did(1, "order", "{\"id\":1}")
        .did(1, "order", "{\"id\":2}")
        .did(1, "order", "{\"id\":3}");
    list(EXACTLY_ONCE, "[1]");

    Finding finding = check(script).findings().getFirst();

    Sentences.check(RuleAnomaly.LOST_EFFECT, finding);
    assertThat(finding.claim()).contains("order with id=2");
    assertThat(finding.events()).containsExactly(2, 3, 6, 7);
    assertThat(finding.lines())
        .containsExactly("The same result shows this for 1 more operation: id=3 (#4).");
  }

  @Test
  void aDuplicateCountsEvenIfTheOutcomeIsUnknown() {
    script.invoke(1, "order", "{\"id\":1}").info(1);
    list(EXACTLY_ONCE, "[1, \"1\"]");

    Sentences.check(RuleAnomaly.DUPLICATE_EFFECT, check(script));
  }

  @Test
  void aRefusedOperationMustNotAppear() {
    script.invoke(1, "order", "{\"id\":1}").fail(1, "http-409");
    list("each order.id at least once", "[1]");

    Sentences.check(RuleAnomaly.REFUSED_BUT_APPLIED, check(script));
  }

  @Test
  void withoutAnAcknowledgedOperationTheRuleShowsNothing() {
    script.invoke(1, "order", "{\"id\":1}").info(1);
    list(EXACTLY_ONCE, "[]");

    assertThat(check(script).verdict()).isInstanceOf(Verdict.Unknown.class);
    assertThat(check(script).summary()).startsWith("no order succeeded");
  }

  @Test
  void anArgumentThatIsNotUniqueShowsNothing() {
    script.did(1, "order", "{\"id\":1}").did(1, "order", "{\"id\":1}");
    list(EXACTLY_ONCE, "[1, 1]");

    assertThat(check(script).verdict()).isInstanceOf(Verdict.Unknown.class);
    assertThat(check(script).summary()).contains("order #2 has no unique 'id'");
  }

  @Test
  void aGeneratedIdIsTakenFromTheResult() {
    script.did(1, "order", "{}", "{\"id\":\"a\"}").did(1, "order", "{}", "{\"id\":\"b\"}");
    script.invoke(1, "order", "{}").info(1);
    list(EXACTLY_ONCE, "[\"a\", \"b\", \"c\"]");
    assertThat(check(script).verdict()).isEqualTo(Verdict.valid());

    list(EXACTLY_ONCE, "[\"a\", \"c\"]");
    assertThat(check(script).summary()).startsWith("Lost operation: order with id=b was");
  }

  @Test
  void anIdThatIsMissingBeforeItsReuseIsLost() {
    script.did(1, "order", "{}", "{\"id\":1}");
    list(EXACTLY_ONCE, "[]");
    script.did(1, "order", "{}", "{\"id\":1}");
    list(EXACTLY_ONCE, "[1]");

    assertThat(check(script).summary()).startsWith("Lost operation: order with id=1 was");
    assertThat(check(script).findings().getFirst().events()).containsExactly(0, 1, 2, 3);
  }

  @Test
  void aSharedIdIsRequiredOnlyAfterAnAcknowledgment() {
    script.invoke(1, "order", "{\"id\":1}").fail(1, "http-409");
    list(EXACTLY_ONCE, "[]");
    script.did(1, "order", "{\"id\":1}");
    list(EXACTLY_ONCE, "[1]");
    assertThat(check(script).verdict()).isInstanceOf(Verdict.Unknown.class);

    list(EXACTLY_ONCE, "[]");
    assertThat(check(script).verdict()).isEqualTo(Verdict.invalid());
  }

  @Test
  void aReusedIdDoesNotHideTheLossOfAnother() {
    RuleMonitor monitor = new RuleMonitor();
    for (int id : List.of(1, 2, 1, 1)) {
      script.did(1, "order", "{}", "{\"id\":" + id + "}");
      monitor.add("order", EventType.OK, new Json.Obj(Map.of("id", Json.of(id))));
    }
    list(EXACTLY_ONCE, "[1, 1, 2]");
    assertThat(check(script).verdict()).isInstanceOf(Verdict.Unknown.class);
    assertThat(monitor.holds(new Condition(EXACTLY_ONCE), Json.array(Json.of(2)))).isFalse();
    assertThat(
            monitor.holds(
                new Condition(EXACTLY_ONCE), Json.array(Json.of(1), Json.of(1), Json.of(2))))
        .isTrue();

    list(EXACTLY_ONCE, "[1]");
    assertThat(check(script).summary()).startsWith("Lost operation: order with id=2 was");
  }

  /** Earlier releases stored only the condition, also for 'eventually' without 'within'. */
  @Test
  void aFinalQueryWithoutAStageIsPastItsDeadline() {
    script.did(1, "order", "{\"id\":1}").phase("final");
    list(EXACTLY_ONCE, "[]");

    assertThat(check(script).verdict()).isEqualTo(Verdict.invalid());
  }

  @Test
  void aResultThatIsNoListShowsNothing() {
    script.did(1, "order", "{\"id\":1}");
    list(EXACTLY_ONCE, "0");

    assertThat(check(script).verdict()).isInstanceOf(Verdict.Unknown.class);
  }

  /** An operation of a random history, with the positions of its events. */
  private static final class Order {
    int invoked = -1;
    int completed = Integer.MAX_VALUE;
    EventType outcome = EventType.INFO;
  }

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(strings = {"exactly", "at least", "at most"})
  void agreesWithASearchOverAllExecutions(String mode) {
    SplittableRandom random = new SplittableRandom(mode.hashCode());
    int violations = 0;
    int histories = 2_000;
    for (int round = 0; round < histories; round++) {
      // The last index is the query. Each index is drawn twice: to invoke and to complete.
      int query = 1 + random.nextInt(3);
      List<Order> all = Stream.generate(Order::new).limit(query + 1).toList();
      List<Integer> events = new ArrayList<>();
      IntStream.range(0, 2 * (query + 1)).forEach(i -> events.add(i / 2));
      Collections.shuffle(events, random);
      Script history = new Script();
      List<Integer> list = new ArrayList<>();
      for (int position = 0; position < events.size(); position++) {
        int id = events.get(position);
        Order order = all.get(id);
        history.key(id == query ? "orders" : null);
        if (order.invoked < 0) {
          order.invoked = position;
          history.invoke(
              id,
              id == query ? "expect" : "order",
              id == query ? "\"each order.id " + mode + " once\"" : "{\"id\":" + id + "}");
        } else if (id == query) {
          order.completed = position;
          for (int other = 0; other < query; other++) {
            int count = all.get(other).invoked < 0 ? 0 : random.nextInt(5) / 2;
            list.addAll(Collections.nCopies(count, other));
          }
          history.ok(id, list.toString());
        } else {
          switch (random.nextInt(5)) {
            case 0 -> history.info(id);
            case 1 -> {} // It never completes.
            case 2 -> {
              order.outcome = EventType.FAIL;
              history.fail(id, "refused");
            }
            default -> {
              order.outcome = EventType.OK;
              order.completed = position;
              history.ok(id);
            }
          }
        }
      }

      boolean isPossible =
          IntStream.range(0, query)
              .allMatch(id ->
                  possibleCounts(all.get(id), all.get(query), mode)
                      .contains(Collections.frequency(list, id)));

      assertThat(check(history).findings().isEmpty()).as("round %s", round).isEqualTo(isPossible);
      violations += isPossible ? 0 : 1;
    }
    assertThat(violations).isBetween(histories / 20, histories * 19 / 20);
  }

  /**
   * Returns how often {@code query} may see {@code order}. Tries every number of times that it may
   * take effect, every moment for that, and every moment at which the query may look. There are two
   * moments between any two events.
   */
  private static Set<Integer> possibleCounts(Order order, Order query, String mode) {
    Set<Integer> counts = new TreeSet<>();
    int min = order.outcome == EventType.OK && !mode.equals("at most") ? 1 : 0;
    int max = order.outcome == EventType.FAIL ? 0 : mode.equals("at least") ? 2 : 1;
    for (int times = min; times <= max; times++) {
      for (int at = 2 * order.invoked; at < 2 * Math.min(order.completed, 9); at++) {
        for (int readAt = 2 * query.invoked; readAt < 2 * query.completed; readAt++) {
          counts.add(at <= readAt ? times : 0);
        }
      }
    }
    return counts;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "WAITING|[1]|1 rule held",
        "WAITING|[1, 1]|work may still be pending",
        "AT_DEFAULT_LIMIT|[]|work may still be pending",
        "AT_DEFAULT_LIMIT|[1, 1]|Operation applied more than once",
        "DUE|[]|Lost operation",
      })
  void unfinishedWorkIsLostOnlyAfterADeadline(QueryStage stage, String result, String summary) {
    script.did(1, "order", "{\"id\":1}").key("shipped");
    script.did(
        2, "expect", JsonWriter.toString(QueryStage.WAITING.invocationValue(EXACTLY_ONCE)), "[]");
    script.did(2, "expect", JsonWriter.toString(stage.invocationValue(EXACTLY_ONCE)), result);

    assertThat(check(script).summary()).startsWith(summary);
  }
}

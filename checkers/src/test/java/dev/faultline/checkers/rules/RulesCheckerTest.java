package dev.faultline.checkers.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rules that hold, and some that do not. */
class RulesCheckerTest {

  private final Script script = new Script().key(null);

  @Test
  void aWrongAnswerIsShownWithTheChangesBeforeIt() {
    script.at(1_000).invoke(1, "transfer", "{\"amount\":5}").fail(1, "no-money");
    script.at(2_000).invoke(2, "transfer", "{\"amount\":7}");
    asked(3_000, ">= 0", "0");
    asked(4_000, ">= 0", "-7");
    asked(5_000, ">= 0", "-9");

    CheckResult result = result();
    assertThat(result.verdict()).isEqualTo(Verdict.invalid());
    assertThat(result.findings()).hasSize(1);
    Sentences.check(RulesChecker.RuleAnomaly.WRONG_ANSWER, result);
    assertThat(result.findings().getFirst().events()).containsExactly(2, 3, 4, 5, 6);
  }

  @Test
  void evidenceIsWhatWasOpenSinceTheRuleLastHeld() {
    script.at(500).did(1, "order", "1").invoke(5, "order", "2").info(5);
    script.at(1_000).invoke(2, "order", "3");
    asked(2_000, "0", "0");
    for (int i = 0; i < 20; i++) {
      script.did(3, "order", "4");
    }
    script.at(3_000).ok(2).invoke(4, "order", "5").info(4);
    asked(4_000, "0", "1");

    Finding finding = result().findings().getFirst();
    assertThat(finding.events()).hasSize(32).startsWith(4, 5, 6).contains(47, 48, 49);
    assertThat(finding.impossibleEvent()).isEqualTo(51);
    assertThat(finding.lines().getFirst()).matches(".* last held at 2.* first failed at 4.*");
    assertThat(String.join(" ", finding.lines()))
        .contains("22 operations ran in between", "1 earlier operation", "#2");
  }

  @Test
  void aQueryThatOverlapsTheViolationDoesNotBoundIt() {
    script.did(1, "order", "1").key("debts").invoke(2, "expect", "\"0\"");
    script.did(3, "expect", "\"0\"", "0").ok(2, "1");
    Finding finding = result().findings().getFirst();
    assertThat(finding.events()).containsExactly(0, 1, 2, 5);
    assertThat(finding.lines().getFirst()).contains("no earlier query");
  }

  @Test
  void rulesThatHeldAreCounted() {
    asked(1_000, "1000", "1000");
    asked(2_000, "1000", "\"1000.0\"");
    assertThat(result().verdict()).isEqualTo(Verdict.valid());
    assertThat(result().summary()).isEqualTo("1 rule held in 2 queries");
  }

  @Test
  void aRuleWithoutAnswerProvesNothing() {
    assertThat(result().verdict()).isInstanceOf(Verdict.Unknown.class);
    script.key("debts").invoke(0, "expect", "\">= 0\"").fail(0, "down");
    assertThat(result().summary()).isEqualTo("no query succeeded for rule debts (down)");
  }

  @Test
  void aConditionThatCannotBeUnderstoodProvesNothing() {
    asked(1_000, "> many", "3");
    assertThat(result().summary()).contains("debts", "'> many' needs a number after '>'");
    assertThatThrownBy(() -> new Condition("<= x")).isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1000|1000|true",
        "1000|1000.0|true",
        "= 1000|999|false",
        "< 3|2.5|true",
        "<= 3|3|true",
        "> 3|3|false",
        ">= 0|null|false",
        "!= 0|null|true",
        "null|null|true",
        "open|\"open\"|true",
        "!= open|\"open\"|false",
        "true|true|true",
      })
  void aConditionComparesNumbersByValueAndAllElseAsText(
      String condition, String answer, boolean holds) {
    assertThat(new Condition(condition).holdsFor(JsonReader.parse(answer))).isEqualTo(holds);
  }

  private void asked(long millis, String condition, String answer) {
    script.key("debts").at(millis).invoke(0, "expect", "\"" + condition + "\"").ok(0, answer);
    script.key(null);
  }

  private CheckResult result() {
    return new RulesChecker().check(script.history(), Budget.standard());
  }

  @Test
  void aRunWhoseOperationsAllFailedNamesTheirError() {
    HistoryBuilder failed = new HistoryBuilder();
    Event create = Event.invoke(0, "create", null, Json.NULL);
    failed.append(create);
    failed.append(create.fail(new OperationError("http-401", "no key", true)));
    assertThat(new RulesChecker().check(failed.build(), Budget.standard()).summary())
        .endsWith("the first error was http-401 (no key)");
  }
}

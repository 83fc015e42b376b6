package dev.faultline.checkers.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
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
    Sentences.check(RulesChecker.Breach.WRONG_ANSWER, result);
    assertThat(result.findings().getFirst().events()).containsExactly(2, 5, 6);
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
}

package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What was not looked for is not said to be absent. */
class AssuranceTest {

  @ParameterizedTest
  @EnumSource(
      names = {"LINEARIZABLE", "SESSION_SERIALIZABLE", "SEQUENTIAL", "VIEW_SERIALIZABLE", "PRAM"})
  void aModelThatNothingRefutesIsNeverValid(ConsistencyModel model) {
    CheckResult result = TransactionScript.lists(model, "0 ok [append x 1]", "0 ok [r x [9 9 1]]");
    assertThat(result.summary())
        .isEqualTo("this checker cannot detect violations of " + model.word());
  }

  @Test
  void anAnomalyThatIsNeverFoundIsNotAbsent() {
    TransactionOptions options =
        new TransactionOptions(Set.of(), Set.of(Anomaly.G_SI), false, false, false, 8);
    assertThat(
            TransactionScript.check(Workload.APPEND, options, "0 ok [append x 1]", "0 ok [r x [1]]")
                .verdict()
                .word())
        .isEqualTo("UNKNOWN");
  }

  @ParameterizedTest
  @EnumSource(names = {"PREFIX", "PARALLEL_SNAPSHOT_ISOLATION", "UPDATE_ATOMIC"})
  void aModelBetweenTwoLevelsIsDecidedOnlyByThem(ConsistencyModel model) {
    String[] fractured = {"0 ok [append x 1] [append y 1]", "1 ok [r y []] [r x [1]]"};
    String[] serial = {"0 ok [append x 1] [append y 1]", "1 ok [r y [1]] [r x [1]]"};
    String[] longFork = {
      "0 ok [append x 1]", "1 ok [append y 1]", "2 ok [r x [1]] [r y []]", "3 ok [r x []] [r y [1]]"
    };
    assertThat(TransactionScript.lists(model, fractured).verdict()).isEqualTo(Verdict.invalid());
    assertThat(TransactionScript.lists(model, serial).verdict()).isEqualTo(Verdict.valid());
    CheckResult between = TransactionScript.lists(model, longFork);
    assertThat(between.verdict()).isInstanceOf(Verdict.Unknown.class);
    assertThat(between.summary()).contains("cannot decide " + model.word());
  }

  @Test
  void namedAnomaliesAreAbsentOnlyIfSomeOrderAvoidsThem() {
    TransactionOptions options =
        new TransactionOptions(Set.of(), Set.of(Anomaly.G_SINGLE), false, false, false, 8);
    String[] torn = {"0 ok [w a 1] [w b 1]", "1 ok [w a 2] [w b 2]", "2 ok [r a 1] [r b 2]"};
    String[] whole = {"0 ok [w a 1] [w b 1]", "1 ok [w a 2] [w b 2]", "2 ok [r a 1] [r b 1]"};
    assertThat(TransactionScript.check(Workload.WR, options, torn).verdict())
        .isEqualTo(Verdict.invalid());
    assertThat(TransactionScript.check(Workload.WR, options, whole).verdict())
        .isEqualTo(Verdict.valid());
  }
}

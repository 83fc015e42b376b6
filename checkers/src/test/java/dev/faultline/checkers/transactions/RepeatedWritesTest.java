package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who reads a value that was written twice may have read either write. */
class RepeatedWritesTest {

  @Test
  void twoReadersOfARepeatedValueLoseNoUpdate() {
    CheckResult result =
        TransactionScript.registers(
            ConsistencyModel.SERIALIZABLE,
            "0 ok [w x 1]",
            "0 ok [r x 1] [w x 2]",
            "0 ok [w x 1]",
            "0 ok [r x 1] [w x 3]");
    assertThat(result.verdict().word()).isEqualTo("VALID");
    assertThat(result.findings()).isEmpty();
  }

  @Test
  void twoReadersOfListsThatEndInARepeatedElementLoseNoUpdate() {
    CheckResult result =
        TransactionScript.lists(
            ConsistencyModel.SERIALIZABLE,
            "0 ok [append x 1]",
            "0 ok [r x [1]] [append x 2]",
            "0 ok [append x 1]",
            "0 ok [r x [1 2 1]] [append x 3]");
    assertThat(result.verdict().word()).isEqualTo("VALID");
    assertThat(result.findings()).isEmpty();
  }

  @Test
  void twoReadersOfAnUnrepeatedValueLoseAnUpdate() {
    Sentences.check(
        Anomaly.LOST_UPDATE,
        TransactionScript.registers(
            ConsistencyModel.SERIALIZABLE,
            "0 ok [w x 1]",
            "0 ok [r x 1] [w x 2]",
            "0 ok [w y 1]",
            "0 ok [w y 1]",
            "0 ok [r x 1] [w x 3]"));
  }

  @Test
  void tooManyRepeatedElementsAreAProblemOfTheHistory() {
    List<String> lines = new ArrayList<>(Collections.nCopies(20, "0 ok [append x 1]"));
    lines.add("0 ok [r x [1" + " 1".repeat(19) + "]]");
    CheckResult result =
        TransactionScript.lists(ConsistencyModel.SERIALIZABLE, lines.toArray(String[]::new));
    assertThat(result.verdict().word()).isEqualTo("UNKNOWN");
    assertThat(result.summary())
        .contains(
            "line 3, column", "value 1 of key x is written more than once, first by event #0");
  }
}

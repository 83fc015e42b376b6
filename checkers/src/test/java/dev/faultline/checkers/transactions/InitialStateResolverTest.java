package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Script;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Databases that were in use before, and new ones with values from nowhere. */
class InitialStateResolverTest {

  /** Transactions of one micro-operation each, one after the other: {@code r 1 32} read 32. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "WR | r 1 32, w 1 40, r 1 40 | UNKNOWN | VALID",
        "WR | r 1 32, r 2 33, w 1 40, r 1 40, r 2 33 | UNKNOWN | VALID",
        "WR | r 1 32, w 1 40, r 1 32 | INVALID | INVALID",
        "WR | w 1 40, r 1 32 | INVALID | INVALID",
        "WR | r 1 32, r 1 33, w 1 40 | INVALID | INVALID",
        "WR | r 2 null, r 1 32, w 1 40 | UNKNOWN | VALID",
        "WR | r 2 null, r 1 32, w 1 40, r 1 32 | INVALID | INVALID",
        "WR | r 1 32, r 2 5, w 2 6, w 2 5 | UNKNOWN | VALID",
        "WR | r 1 32, w 2 32, w 1 40 | INVALID | VALID",
        "WR | r 1 32, w 1 40, w 1 32, r 1 32 | INVALID | VALID",
        "WR | r 2 null, r 1 32, w 1 32 | INVALID | VALID",
        "WR | r 1 null, r 1 32, w 1 32 | INVALID | INVALID",
        "WR | w 1 40, r 1 32, w 1 32 | INVALID | INVALID",
        "WR | r 1 32, w 1 32, w 2 5, r 2 null | INVALID | INVALID",
        "APPEND | r 1 [7], append 1 7, r 1 [7,7] | INVALID | UNKNOWN",
        "APPEND | r 1 [7], append 1 7, r 1 [7,7], append 2 5, r 2 [] | INVALID | INVALID",
        "APPEND | append 1 7, r 1 [7,7] | INVALID | INVALID",
        "APPEND | r 1 [7,8], append 1 9, r 1 [7,8,9] | INVALID | VALID",
        "APPEND | r 1 [7], append 1 9, r 1 [7,8,9] | INVALID | INVALID",
        "APPEND | r 1 [7,8], append 1 9, r 1 [7,8,9], r 1 [7,8] | INVALID | INVALID",
        "APPEND | r 2 null, r 1 [7,8], append 1 9, r 1 [7,8,9] | INVALID | VALID",
        "APPEND | append 1 9, r 1 [9,7] | INVALID | INVALID",
      })
  void preexistingValuesAreAcceptedOnlyIfDeclared(
      Workload workload, String operations, String undeclared, String declared) {
    Script script = new Script().key(null);
    for (String operation : operations.split(", ", -1)) {
      String[] words = operation.strip().split(" ", -1);
      String asked = words[0].equals("r") ? "null" : words[2];
      script.did(
          0,
          "txn",
          "[[\"%s\",%s,%s]]".formatted(words[0], words[1], asked),
          "[[\"%s\",%s,%s]]".formatted(words[0], words[1], words[2]));
    }
    TransactionChecker checker = new TransactionChecker(workload, TransactionOptions.standard());
    CheckResult result = checker.check(script.history(), Budget.standard());
    assertThat(result.verdict().word()).as(result.summary()).isEqualTo(undeclared);
    result = checker.withInitialState(InitialState.ANY).check(script.history(), Budget.standard());
    assertThat(result.verdict().word()).as(result.summary()).isEqualTo(declared);
  }
}

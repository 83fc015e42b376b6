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
        "WR | r 1 32, w 1 40, r 1 40 | VALID | 1 key already had a value",
        "WR | r 1 32, r 2 33, w 1 40, r 1 40, r 2 33 | VALID | 2 keys already had a value",
        "WR | r 1 32, w 1 40, r 1 32 | INVALID | T1",
        "WR | w 1 40, r 1 32 | INVALID | garbage-read",
        "WR | r 1 32, r 1 33, w 1 40 | INVALID | garbage-read",
        "WR | r 2 null, r 1 32, w 1 40 | UNKNOWN | --initial-state",
        "WR | r 2 null, r 1 32, w 1 40, r 1 32 | INVALID | Stale read",
        "WR | r 1 32, r 2 5, w 2 6, w 2 5 | UNKNOWN | --initial-state",
        "WR | r 1 32, w 2 32, w 1 40 | UNKNOWN | --initial-state",
        "WR | r 1 32, w 1 40, w 1 32, r 1 32 | UNKNOWN | --initial-state",
        "WR | r 2 null, r 1 32, w 1 32 | UNKNOWN | --initial-state",
        "WR | r 1 null, r 1 32, w 1 32 | INVALID | G1c-realtime",
        "WR | w 1 40, r 1 32, w 1 32 | INVALID | read 1=32",
        "WR | r 1 32, w 1 32, w 2 5, r 2 null | INVALID | Stale read",
        "APPEND | r 1 [7], append 1 7, r 1 [7,7] | UNKNOWN | --initial-state",
        "APPEND | r 1 [7], append 1 7, r 1 [7,7], append 2 5, r 2 [] | INVALID | Stale read",
        "APPEND | append 1 7, r 1 [7,7] | INVALID | duplicate-elements",
        "APPEND | r 1 [7,8], append 1 9, r 1 [7,8,9] | VALID | 1 key already had a value",
        "APPEND | r 1 [7], append 1 9, r 1 [7,8,9] | INVALID | saw 8 in 1",
        "APPEND | r 1 [7,8], append 1 9, r 1 [7,8,9], r 1 [7,8] | INVALID | T1",
        "APPEND | r 2 null, r 1 [7,8], append 1 9, r 1 [7,8,9] | UNKNOWN | --initial-state",
        "APPEND | append 1 9, r 1 [9,7] | INVALID | saw 7 in 1",
      })
  void preexistingValuesAreDistinguishedFromGarbage(
      Workload workload, String operations, String verdict, String told) {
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
    CheckResult result =
        new TransactionChecker(workload, TransactionOptions.standard())
            .check(script.history(), Budget.standard());
    assertThat(result.verdict().word()).as(result.summary()).isEqualTo(verdict);
    assertThat(result.summary()).contains(told);
  }
}

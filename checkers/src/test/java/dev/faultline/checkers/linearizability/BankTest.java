package dev.faultline.checkers.linearizability;

import static dev.faultline.checkers.linearizability.ScriptCheck.check;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import org.junit.jupiter.api.Test;

/** What reads of a bank's accounts show, and ids that were given out twice. */
class BankTest {

  @Test
  void transfersNeitherMakeMoneyNorLoseIt() {
    Script script = new Script().did(0, "read", "{\"a\":60,\"b\":40}").did(1, "read", "[55,44]");
    CheckResult result = check("bank", script);
    assertThat(result.verdict()).isEqualTo(Verdict.invalid());
    Sentences.check(ObjectAnomaly.WRONG_TOTAL, result);
    Sentences.check(ObjectAnomaly.WRONG_TOTAL, check("bank=99", script));
  }

  /** Whoever says what there is says that there are accounts. */
  @Test
  void thereMayBeNoAccountsAtFirst() {
    Script script = new Script().did(0, "read", "{}").did(0, "read", "[60,40]");
    assertThat(check("bank", script).verdict()).isEqualTo(Verdict.valid());
    Sentences.check(ObjectAnomaly.WRONG_TOTAL, check("bank=100", script));
    assertThat(check("bank", script.did(1, "read", "{}")).verdict()).isEqualTo(Verdict.invalid());
  }

  @Test
  void balancesAreNotBelowZeroUnlessThatIsAllowed() {
    Script script = new Script().did(0, "read", "{\"a\":-5,\"b\":105}");
    Sentences.check(ObjectAnomaly.OVERDRAFT, check("bank", script));
    assertThat(check("overdraft-bank", script).verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void idsAreGivenOutOnce() {
    Script script = new Script().did(0, "generate", "null", "7").did(1, "generate", "null", "8");
    assertThat(check("unique-ids", script).verdict()).isEqualTo(Verdict.valid());
    Sentences.check(
        ObjectAnomaly.DUPLICATE_ID, check("unique-ids", script.did(1, "generate", "null", "7")));
  }
}

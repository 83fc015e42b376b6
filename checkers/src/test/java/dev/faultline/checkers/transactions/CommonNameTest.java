package dev.faultline.checkers.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A cycle has the name that people search for where it is one, and else none. */
class CommonNameTest {

  @Test
  void eachMissedWhatTheOtherWroteToAnotherKey() {
    assertNamed(
        "Write skew (G2-item): ",
        Txns.lists("0 ok r x []; r y []; append x 1", "1 ok r x []; r y []; append y 1")
            .then("2 ok r x [1]; r y [1]"));
    assertNamed(
        "Anti-dependency cycle (G2-item): ",
        Txns.lists("0 ok r x []; append y 1", "1 ok r y []; append z 1", "2 ok r z []; append x 1")
            .then("3 ok r x [1]; r y [1]; r z [1]"));
  }

  @Test
  void bothReadOneVersionAndWroteTheKey() {
    Txns lists =
        Txns.lists("0 ok r x []; append x 1", "1 ok r x []; append x 2").then("2 ok r x [1,2]");
    assertNamed("Lost update (G-single-item): ", lists);
    assertNamed("Lost update: T1 and T2 both read x", lists);
    assertNamed(
        "Lost update (G2-item): ",
        Txns.registers("0 ok w x 0").then("1 ok r x 0; w x 1").together("2 ok r x 0; w x 2"));
  }

  @Test
  void aBlindOverwriteIsNotALostUpdate() {
    assertNamed(
        "Anti-dependency cycle (G-single-item): ",
        Txns.lists("0 ok r x []; append x 2", "1 ok append x 1").then("2 ok r x [1,2]"));
  }

  @Test
  void onlyAPartOfWhatTheOtherWroteWasSeen() {
    assertNamed(
        "Read skew (G-single-item): ",
        Txns.lists("0 ok append x 1; append y 1", "1 ok r x []; r y [1]").then("2 ok r x [1]"));
  }

  @Test
  void oneKeyWasReadTwiceAndHadChanged() {
    assertNamed(
        "Non-repeatable read (internal): T1 read x as [1], which contradicts its own earlier reads",
        Txns.lists("0 ok append x 1", "1 ok r x []; r x [1]"));
    assertNamed(
        "Non-repeatable read (G-single-item): ",
        Txns.lists("0 ok append x 1", "1 ok r x []; r x [1]"));
    assertNamed(
        "Non-repeatable read (G-single-item): T1 read x as 1 and later as 2",
        Txns.registers("0 ok w x 1", "1 ok w x 2", "2 ok r x 1; r x 2"));
    assertNamed(
        "Internal inconsistency: T1 read x as [1], which contradicts its own earlier reads and appends",
        Txns.lists("0 ok append x 1", "1 ok append x 2; r x [1]"));
  }

  @Test
  void namesDirtyReadsAndDirtyWrites() {
    assertNamed(
        "Dirty read (G1a): T1 saw T2's append of 1 to x, but T2 failed",
        Txns.lists("0 fail append x 1", "1 ok r x [1]"));
    assertNamed(
        "Dirty read (G1b): T1 read an intermediate state of x",
        Txns.lists("0 ok append x 1; append x 2", "1 ok r x [1]").then("2 ok r x [1,2]"));
    assertNamed(
        "Dirty read (G1c): ", Txns.lists("0 ok append x 1; r y [1]", "1 ok append y 1; r x [1]"));
    assertNamed(
        "Circular information flow (G1c): ",
        Txns.lists("0 ok append x 1; append y 1", "1 ok append x 2; r y [1]")
            .then("2 ok r x [2,1]"));
    assertNamed(
        "Dirty write (G0): ",
        Txns.lists("0 ok append x 1; append y 2", "1 ok append x 2; append y 1")
            .then("2 ok r x [1,2]; r y [1,2]"));
  }

  /** One read in the middle of another transaction misses a write and sees the one before it. */
  @Test
  void aSingleReadIsNotRepeated() {
    assertNamed(
        "Anti-dependency cycle (G-single-item): ",
        Txns.lists("0 ok append x 1; append x 2", "1 ok r x [1]").then("2 ok r x [1,2]"));
  }

  @Test
  void namesStaleReads() {
    assertNamed(
        "Stale read (G-single-item-realtime): ", Txns.lists("0 ok append x 1").then("1 ok r x []"));
    assertNamed(
        "Stale read (G-single-item-realtime): ", Txns.lists("0 ok append x 1").then("0 ok r x []"));
  }

  private static void assertNamed(String claim, Txns txns) {
    boolean wfrKeys = true;
    TransactionOptions options =
        new TransactionOptions(
            Set.of(ConsistencyModel.STRICT_SERIALIZABLE), Set.of(), false, false, wfrKeys, 8);
    CheckResult result =
        new TransactionReport(txns.check(options), options)
            .result("transactions", System.nanoTime(), false);
    List<String> claims = result.findings().stream().map(Finding::claim).toList();
    assertThat(claims).anyMatch(each -> each.startsWith(claim));
  }
}

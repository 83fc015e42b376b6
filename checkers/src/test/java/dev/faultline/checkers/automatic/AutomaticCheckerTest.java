package dev.faultline.checkers.automatic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Checker;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.checkers.transactions.TransactionOptions;
import dev.faultline.checkers.transactions.Workload;
import dev.faultline.checkers.transactions.models.Anomaly;
import dev.faultline.checkers.transactions.models.ConsistencyModel;
import org.junit.jupiter.api.Test;

/** Verdicts on histories of which nobody says what they are about. */
class AutomaticCheckerTest {

  @Test
  void aHistoryThatTheStrictestModelAllowsIsValid() {
    CheckResult result = check(new Script().did(0, "enqueue", "1").did(1, "dequeue", "null", "1"));
    assertThat(result.verdict()).isEqualTo(Verdict.valid());
    assertThat(result.summary()).startsWith("linearizable as queue");
  }

  @Test
  void aHistoryThatNoModelAllowsIsInvalid() {
    CheckResult result = check(new Script().did(0, "enqueue", "1").did(1, "dequeue", "null", "2"));
    assertThat(result.verdict()).isEqualTo(Verdict.invalid());
    Sentences.check(ObjectAnomaly.GARBAGE_READ, result);
  }

  @Test
  void aVerdictThatDependsOnTheModelIsUnknownAndListsTheModels() {
    CheckResult result =
        check(
            new Script()
                .did(0, "enqueue", "1")
                .did(0, "enqueue", "2")
                .did(1, "dequeue", "null", "2"));
    assertThat(result.verdict()).isInstanceOf(Verdict.Unknown.class);
    assertThat(result.summary())
        .startsWith("VALID as unordered-queue, INVALID as queue, and the history does not show")
        .contains("client 1 dequeued 2");
    assertThat(result.details().members().get(CombinedVerdict.CANDIDATES))
        .isInstanceOfSatisfying(
            Json.Obj.class,
            candidates ->
                assertThat(candidates.members())
                    .containsOnlyKeys("queue", "unordered-queue", "at-least-once-queue"));
  }

  /** As Jepsen's workload of that name records it. */
  @Test
  void aLongForkIsFoundWhereNobodySaysWhatItIs() {
    Script fork =
        new Script()
            .invoke(0, "txn", "[[\"w\",0,1]]")
            .invoke(1, "txn", "[[\"w\",1,1]]")
            .invoke(2, "txn", "[[\"r\",0,null],[\"r\",1,null]]")
            .invoke(3, "txn", "[[\"r\",1,null],[\"r\",0,null]]")
            .ok(2, "[[\"r\",0,1],[\"r\",1,null]]")
            .ok(3, "[[\"r\",1,1],[\"r\",0,null]]")
            .ok(0)
            .ok(1);
    Sentences.check(Anomaly.G_NONADJACENT_ITEM, check(fork));
  }

  @Test
  void watchesAreJudgedByRevisions() {
    Script gap =
        new Script()
            .key(null)
            .invoke(0, "write", "{\"a\":1}")
            .ok(0, "{\"a\":1}", "{\"revision\":2}")
            .did(1, "watch", "1", "[[3,{}]]");
    assertThat(check(gap).checker()).isEqualTo("revisions");
    assertThat(check(gap).verdict()).isEqualTo(Verdict.invalid());
  }

  @Test
  void unknownOperationsGiveUnknownAndAreNamed() {
    assertThat(check(new Script().did(0, "frob", "1").did(0, "read", "1")).verdict())
        .isEqualTo(
            Verdict.unknown(
                "the operations frob, read do not determine a model; no built-in model has them all, so rename them in a mapping, or write a custom model"));
  }

  /** Every write changes all rows of a table, and a read finds each. */
  @Test
  void rowsAreNotRefutedAsASet() {
    Script script =
        new Script().did(0, "write", "1").did(0, "write", "2").did(1, "read", "[2,2,2]");
    assertThat(check(script).verdict()).isInstanceOf(Verdict.Unknown.class);
    assertThat(check(script).summary()).contains("do not determine a model", "--model");
  }

  @Test
  void versionsReturnedByWritesAreCheckedOnceTheModelIsDeclared() {
    Script script =
        new Script()
            .did(0, "write", "1", "[1,1]")
            .did(0, "write", "2", "[2,2]")
            .did(1, "read", "[1,1]");
    Checker declared = new LinearizabilityChecker(Models.named("versioned-register").orElseThrow());
    assertThat(check(script).summary()).contains("versioned-register");
    assertThat(declared.check(script.history(), Budget.standard()).verdict())
        .isEqualTo(Verdict.invalid());
  }

  /** Several have a semaphore, and whoever releases it need not have acquired it. */
  @Test
  void noSemaphoreIsRefutedAsALock() {
    Script script =
        new Script().did(0, "acquire", "null").did(1, "acquire", "null").did(2, "release", "null");
    assertThat(check(script).summary()).startsWith("VALID as semaphore, INVALID as owned-mutex");
    script.did(2, "release", "null").did(2, "release", "null");
    assertThat(check(script).verdict()).isEqualTo(Verdict.invalid());
  }

  /** Two readers see two writes in different orders. */
  @Test
  void aLongForkIsFound() {
    Script script =
        new Script()
            .invoke(0, "write", "[[\"w\",\"x\",1]]")
            .invoke(1, "write", "[[\"w\",\"y\",1]]")
            .invoke(2, "read", "[[\"r\",\"x\",null],[\"r\",\"y\",null]]")
            .invoke(3, "read", "[[\"r\",\"x\",null],[\"r\",\"y\",null]]")
            .ok(2, "[[\"r\",\"x\",1],[\"r\",\"y\",null]]")
            .ok(3, "[[\"r\",\"x\",null],[\"r\",\"y\",1]]")
            .ok(0)
            .ok(1);
    CheckResult result = check(script);
    assertThat(result.verdict()).isEqualTo(Verdict.invalid());
    Sentences.check(Anomaly.G_NONADJACENT_ITEM, result);
    assertThat(underSnapshotIsolation(script)).isEqualTo(Verdict.invalid());
  }

  /** Both readers miss a write that was acknowledged, but they agree on which came first. */
  @Test
  void staleReadsAreNoLongFork() {
    Script script =
        new Script().did(0, "write", "[[\"w\",\"x\",1]]").did(1, "write", "[[\"w\",\"y\",1]]");
    for (int reader = 2; reader < 4; reader++) {
      script.did(
          reader,
          "read",
          "[[\"r\",\"x\",null],[\"r\",\"y\",null]]",
          "[[\"r\",\"x\",1],[\"r\",\"y\",null]]");
    }
    assertThat(check(script).verdict()).isEqualTo(Verdict.invalid());
    assertThat(underSnapshotIsolation(script)).isEqualTo(Verdict.valid());
  }

  private static Verdict underSnapshotIsolation(Script script) {
    return new TransactionChecker(
            Workload.WR, TransactionOptions.of(ConsistencyModel.SNAPSHOT_ISOLATION))
        .check(script.history(), Budget.standard())
        .verdict();
  }

  /** No dependency shows who wrote what; an order does. */
  @Test
  void transactionsThatWriteOneValueTwiceAreSearched() {
    Script script =
        new Script()
            .did(0, "txn", "[[\"w\",\"x\",1]]")
            .did(1, "txn", "[[\"w\",\"x\",2]]")
            .did(0, "txn", "[[\"w\",\"x\",1]]")
            .invoke(2, "txn", "[[\"r\",\"x\",null]]");
    assertThat(check(script.ok(2, "[[\"r\",\"x\",1]]")).verdict()).isEqualTo(Verdict.valid());
    assertThat(check(script.did(2, "txn", "[[\"r\",\"x\",null]]", "[[\"r\",\"x\",2]]")).verdict())
        .isEqualTo(Verdict.invalid());
  }

  @Test
  void whereNothingWasAnsweredNothingWasTested() {
    assertThat(check(new Script().invoke(0, "write", "1").info(0)).verdict())
        .isEqualTo(
            Verdict.unknown("no operation is known to have succeeded, so nothing was tested"));
    assertThat(check(new Script().nemesis("start", "null")).verdict())
        .isEqualTo(Verdict.unknown("the history contains no client operations"));
    assertThat(check(new Script().did(0, "read", "null")).verdict()).isEqualTo(Verdict.valid());
  }

  private static CheckResult check(Script script) {
    return new AutomaticChecker().check(script.history(), Budget.standard());
  }
}

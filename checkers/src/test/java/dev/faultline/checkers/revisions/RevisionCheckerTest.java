package dev.faultline.checkers.revisions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One broken promise each, and what people are told of it. */
class RevisionCheckerTest {

  /** Revisions 2 to 4 change one key, 5 changes two, 6 deletes one. */
  private static Script store() {
    Script script = new Script().key(null);
    write(script, 1, "{\"a\":1}", 2);
    write(script, 2, "{\"b\":2}", 3);
    write(script, 1, "{\"a\":3}", 4);
    write(script, 2, "{\"a\":4,\"b\":5}", 5);
    write(script, 1, "{\"b\":null}", 6);
    return script;
  }

  private static void write(Script script, int process, String changes, long revision) {
    script.invoke(process, "write", changes).ok(process, changes, revision(revision));
  }

  private static String revision(long revision) {
    return "{\"revision\":" + revision + "}";
  }

  private static CheckResult check(Script script) {
    return new RevisionChecker().check(script.history(), Budget.standard());
  }

  private static String watched(String from, String told) {
    CheckResult result = check(store().did(7, "watch", from, told));
    assertThat(result.verdict()).isEqualTo(Verdict.invalid());
    return result.summary();
  }

  @Test
  void aCompleteWatchIsValid() {
    CheckResult result =
        check(
            store()
                .did(7, "watch", "3", "[[3,{\"b\":2}],[4,{\"a\":3}],[5,{\"a\":4,\"b\":5}]]")
                .did(7, "watch", "6", "[[6,{\"b\":null}],[5,{}],[6,{}],[9,{}]]")
                .did(8, "watch", "9", "[[8,{}]]"));
    assertThat(result.verdict()).isEqualTo(Verdict.valid());
    assertThat(result.summary())
        .isEqualTo("3 watches and 0 reads agree on one sequence of revisions");
  }

  @Test
  void aGapIsFound() {
    assertThat(watched("3", "[[3,{\"b\":2}],[5,{\"a\":4,\"b\":5}]]"))
        .isEqualTo(
            "Missed watch event: client 7's watch from revision 3 skipped the change to a at revision 4, which client 1 made");
    assertThat(watched("4", "[[6,{}]]"))
        .isEqualTo(
            "Missed watch event: client 7's watch reported progress up to revision 6 without the change to a at revision 4, which client 1 made");
  }

  @Test
  void anEventBeforeTheBeginningIsFound() {
    assertThat(watched("4", "[[3,{\"b\":2}],[4,{\"a\":3}]]"))
        .isEqualTo(
            "Unrequested watch event: client 7's watch delivered b=2 at revision 3, although the watch started at revision 4");
  }

  @Test
  void repeatedAndPartialEventsAreFound() {
    assertThat(watched("4", "[[4,{\"a\":3}],[4,{\"a\":3}]]"))
        .startsWith("Repeated watch event: client 7's watch delivered a=3 at revision 4 twice");
    assertThat(watched("5", "[[5,{\"a\":4}],[5,{\"b\":5}]]"))
        .startsWith(
            "Repeated watch event: client 7's watch delivered b=5 at revision 5 in two parts");
    assertThat(watched("5", "[[5,{\"a\":4}]]"))
        .isEqualTo(
            "Torn write: client 7's watch delivered only part of revision 5: a=4 without the change to b, which client 2 made");
  }

  @Test
  void theSummaryCountsWhatElseIsWrong() {
    Script script = store();
    for (int process = 7; process < 40; process++) {
      script.did(process, "watch", "7", "[[7,{\"a\":99}]]");
    }
    assertThat(check(script).summary()).endsWith("but no client wrote that value; and 32 more");
  }

  @Test
  void goingBackIsFound() {
    assertThat(watched("3", "[[4,{\"a\":3}],[3,{\"b\":2}]]"))
        .startsWith(
            "Out-of-order watch event: client 7's watch delivered b=2 at revision 3 after revision 4");
    assertThat(watched("4", "[[4,{}],[4,{\"a\":3}]]"))
        .startsWith(
            "Repeated watch event: client 7's watch delivered a=3 at revision 4 after a progress notification for that revision");
  }

  @Test
  void eventsThatWereNeverWrittenAreFound() {
    assertThat(watched("7", "[[7,{\"a\":99}]]"))
        .isEqualTo(
            "Garbage read: client 7's watch delivered a=99 at revision 7, but no client wrote that value");
    assertThat(watched("7", "[[7,{\"a\":null}]]"))
        .isEqualTo(
            "Garbage read: client 7's watch delivered the deletion of a at revision 7, but no client deleted it");
    assertThat(watched("4", "[[5,{\"a\":3}]]"))
        .contains("but client 1 wrote that value at revision 4");
    Sentences.check(RevisionAnomaly.GARBAGE_READ, check(read(store(), 4, "{\"a\":99}", 6)));
  }

  @Test
  void aWrongPreviousValueIsFound() {
    assertThat(watched("4", "[[4,{\"a\":3},{\"a\":1}],[5,{\"a\":4,\"b\":5},{\"a\":1,\"b\":2}]]"))
        .isEqualTo(
            "Wrong previous value: client 7's watch reported that a was 1 before revision 5, but it was 3");
    assertThat(check(store().did(7, "watch", "4", "[[4,{\"a\":3},{\"a\":1}]]")).verdict())
        .isEqualTo(Verdict.valid());
  }

  @Test
  void aPastThatIsCompactedIsNotMissed() {
    String silent = "[[4,{\"a\":3},{}],[5,{\"a\":4,\"b\":5},{}]]";
    assertThat(watched("4", silent)).contains("a was absent before revision 5, but it was 3");
    assertThat(check(store().did(3, "compact", "5").did(7, "watch", "4", silent)).verdict())
        .isEqualTo(Verdict.valid());
  }

  @Test
  void aStoreMayForgetItsPastByItself() {
    String silent = "[[4,{\"a\":3},{}],[5,{\"a\":4,\"b\":5},{}]]";
    Script refused = store().invoke(8, "watch", "3").ok(8, "[]", "{\"end\":\"compacted\"}");
    assertThat(check(refused).verdict()).isEqualTo(Verdict.valid());
    assertThat(check(refused.did(7, "watch", "4", silent)).verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void aWriteThatWasNeverAnsweredHappenedWhereItWasSeen() {
    Script script = new Script().key(null).invoke(1, "write", "{\"a\":1,\"b\":2}").info(1);
    Sentences.check(
        RevisionAnomaly.WRONG_REVISION,
        check(
            script
                .did(7, "watch", "1", "[[2,{\"a\":1,\"b\":2}]]")
                .did(8, "watch", "1", "[[3,{\"a\":1,\"b\":2}]]")));
  }

  @Test
  void tornReadsAreFound() {
    Script script = store().invoke(4, "local-read", "null").ok(4, "{\"a\":4,\"b\":2}", revision(5));
    write(script, 1, "{\"b\":7}", 7);
    Sentences.check(RevisionAnomaly.TORN_WRITE, check(script));
    Script unanswered =
        new Script()
            .key(null)
            .invoke(1, "write", "{\"a\":1,\"b\":1}")
            .invoke(2, "write", "{\"a\":2,\"b\":2}")
            .invoke(4, "local-read", "null")
            .ok(4, "{\"a\":1,\"b\":2}", revision(3));
    Sentences.check(RevisionAnomaly.TORN_WRITE, check(unanswered));
  }

  @Test
  void onlyReadsThatOneNodeAnswersAloneMayBeOld() {
    String old = "{\"a\":1,\"b\":2}";
    Sentences.check(
        RevisionAnomaly.STALE_REVISION,
        check(store().invoke(4, "read", "null").ok(4, old, revision(3))));
    assertThat(check(store().invoke(4, "local-read", "null").ok(4, old, revision(3))).verdict())
        .isEqualTo(Verdict.valid());
  }

  @Test
  void aRevisionIsGivenOnce() {
    Script script = store();
    write(script, 3, "{\"a\":9}", 6);
    Sentences.check(RevisionAnomaly.DUPLICATE_REVISION, check(script));
  }

  /** The key that the write sets is outside of what the watcher asked for. */
  @Test
  void aWatcherOfSomeKeysSeesOnlyTheDeletionsOfALostWrite() {
    Script script = new Script().key(null);
    write(script, 1, "{\"a1\":1}", 2);
    script.invoke(1, "write", "{\"a1\":null,\"b1\":5}").info(1);
    script.key("a").did(7, "watch", "1", "[[2,{\"a1\":1}],[3,{\"a1\":null}]]");
    script.key("b").did(8, "watch", "1", "[[3,{\"b1\":5}]]");

    assertThat(check(script).verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void aLostRegistrationGoesWithItsLease() {
    Script script = new Script().key(null).invoke(1, "register", "{\"i1\":1}").info(1);
    script.invoke(2, "read", "null").ok(2, "{\"i1\":1}", revision(2));
    script.at(4_000).did(2, "watch", "3", "[[3,{\"i1\":null}],[3,{}]]");

    assertThat(check(script).verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void aFailedWriteMayBeRetried() {
    Script script = new Script().key(null).invoke(1, "write", "{\"a\":1}").fail(1, "not-sent");
    write(script, 1, "{\"a\":1}", 2);

    assertThat(check(script.did(7, "watch", "1", "[[2,{\"a\":1}]]")).verdict())
        .isEqualTo(Verdict.valid());
  }

  @Test
  void aValueWrittenTwiceMakesTheVerdictUnknown() {
    Script script = new Script().key(null);
    write(script, 1, "{\"a\":1}", 2);
    write(script, 1, "{\"a\":1}", 3);

    assertThat(check(script.did(7, "watch", "1", "[[2,{\"a\":1}],[3,{\"a\":1}]]")).verdict())
        .isEqualTo(
            Verdict.unknown(
                "operation #2 repeats an earlier write; values must be unique so that each read identifies its write"));
  }

  /** One write was answered at revision 2; another one, or a deletion, never was. */
  private static Script answeredAndLost(String lost) {
    Script script = new Script().key(null);
    write(script, 1, "{\"a\":1}", 2);
    return script.invoke(2, "write", lost).info(2);
  }

  private static Script read(Script script, int process, String found, long revision) {
    return script.invoke(process, "read", "null").ok(process, found, revision(revision));
  }

  @Test
  void aWatchMustDeliverAChangeThatAReadObserved() {
    Script script = read(answeredAndLost("{\"a\":2}"), 3, "{\"a\":2}", 3);
    Sentences.check(
        RevisionAnomaly.MISSED_CHANGE,
        check(script.did(7, "watch", "1", "[[2,{\"a\":1}],[5,{}]]")));
    Script gone = read(answeredAndLost("{\"a\":null}"), 3, "{}", 3);
    Sentences.check(
        RevisionAnomaly.MISSED_CHANGE, check(gone.did(7, "watch", "1", "[[2,{\"a\":1}],[5,{}]]")));
    Script early = read(answeredAndLost("{\"a\":2}"), 3, "{\"a\":2}", 3);
    assertThat(check(early.did(7, "watch", "1", "[[2,{\"a\":1}],[2,{}]]")).verdict())
        .isEqualTo(Verdict.valid());
  }

  @Test
  void noReadGoesBackBehindWhatAnotherFound() {
    Script script = read(answeredAndLost("{\"a\":2}"), 3, "{\"a\":2}", 3);
    Sentences.check(RevisionAnomaly.STALE_READ, check(read(script, 4, "{\"a\":1}", 4)));
    Script gone = read(answeredAndLost("{\"a\":null}"), 3, "{}", 3);
    assertThat(check(read(gone, 4, "{\"a\":1}", 4)).verdict()).isEqualTo(Verdict.invalid());
  }

  @Test
  void noReadFindsWhatWasWrittenAfterItsRevision() {
    Script script = answeredAndLost("{\"a\":2}").invoke(4, "local-read", "null");
    Sentences.check(RevisionAnomaly.WRONG_REVISION, check(script.ok(4, "{\"a\":2}", revision(2))));
  }

  @Test
  void deletingAMissingKeyCreatesNoRevision() {
    Script script = store();
    write(script, 3, "{\"b\":null}", 6);
    write(script, 3, "{\"c\":null}", 6);
    write(script, 3, "{\"a\":9,\"b\":null}", 7);
    script.did(7, "watch", "5", "[[5,{\"a\":4,\"b\":5}],[6,{\"b\":null}],[7,{\"a\":9}],[7,{}]]");
    assertThat(check(script).verdict()).isEqualTo(Verdict.valid());
    Sentences.check(
        RevisionAnomaly.DUPLICATE_REVISION,
        RevisionChecker.assumingDeletedKeysExist().check(script.history(), Budget.standard()));
  }

  @Test
  void aDeleteEventShowsThatTheKeyExisted() {
    Script script = answeredAndLost("{\"a\":null}");
    write(script, 3, "{\"a\":null,\"b\":3}", 4);
    script.did(7, "watch", "3", "[[4,{\"a\":null,\"b\":3}]]");
    Sentences.check(
        RevisionAnomaly.TORN_WRITE, check(script.did(8, "watch", "3", "[[4,{\"b\":3}]]")));
  }

  @Test
  void aLostDeletionExplainsOneEvent() {
    Script script = answeredAndLost("{\"a\":null}").did(7, "watch", "3", "[[3,{\"a\":null}]]");
    write(script, 1, "{\"a\":4}", 4);
    Sentences.check(
        RevisionAnomaly.WRONG_REVISION,
        check(script.did(8, "watch", "4", "[[4,{\"a\":4}],[5,{\"a\":null}]]")));
  }

  /** Nothing is wrong with the store where only its client left out what it was told. */
  @Test
  void malformedOperationsProveNothing() {
    Script silent = new Script().key(null).did(3, "write", "{\"a\":null}");
    for (Script script :
        List.of(
            store().did(4, "local-read", "null", "{\"a\":4}"),
            store().did(4, "watch", "null", "[[6,{\"b\":null}]]"),
            store().did(4, "watch", "4", "[[4,{\"a\":3}],[5],[6,{\"b\":null}]]"),
            silent.did(4, "watch", "1", "[[2,{\"a\":null}]]"))) {
      assertThat(check(script).verdict().toString()).contains("is malformed");
    }
  }

  @Test
  void withoutWatchersNothingIsProved() {
    assertThat(check(store()).verdict()).isInstanceOf(Verdict.Unknown.class);
  }
}

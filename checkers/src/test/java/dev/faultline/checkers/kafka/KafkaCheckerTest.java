package dev.faultline.checkers.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.kafka.SimulatedLogs.Mistake;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class KafkaCheckerTest {

  private static final int HISTORIES = Integer.getInteger("faultline.oracle.histories", 400);

  @Test
  void historiesOfCorrectLogsAreValid() {
    Random random = new Random(11);
    for (int i = 0; i < HISTORIES; i++) {
      SimulatedLogs logs =
          new SimulatedLogs(random, null).run(10 + random.nextInt(60), random.nextBoolean());
      CheckResult result = check(logs.script);
      // A short history may have no successful poll, which leaves no evidence for VALID.
      boolean lacksEvidence =
          result.summary().contains("ever polled")
              || result.summary().startsWith("no read succeeded");
      assertThat(result.verdict())
          .as(result::summary)
          .isNotInstanceOf(Verdict.Invalid.class)
          .isEqualTo(lacksEvidence ? result.verdict() : Verdict.valid());
    }
  }

  @ParameterizedTest
  @EnumSource(Mistake.class)
  @Tag("nightly")
  void everyMistakeIsFound(Mistake mistake) {
    Random random = new Random(17);
    int made = 0;
    for (int i = 0; i < HISTORIES / 10; i++) {
      SimulatedLogs logs = new SimulatedLogs(random, mistake).run(60, true);
      if (logs.made) {
        made++;
        CheckResult result = check(logs.script);
        assertThat(result.findings().toString()).doesNotContain("bug in Faultline");
        assertThat(result.verdict()).as(result::summary).isEqualTo(Verdict.invalid());
        assertThat(result.details().members().get("anomalies"))
            .isInstanceOfSatisfying(
                Json.Obj.class,
                found -> assertThat(found.members()).containsKey(mistake.anomaly.word()));
      }
    }
    assertThat(made).isGreaterThan(HISTORIES / (mistake == Mistake.GOES_ON ? 100 : 20));
  }

  @Test
  void aLostMessageIsReportedWithItsSenderAndTheConsumerThatSkippedIt() {
    CheckResult result = check(polled("[[3,6],[5,8]]"));
    Sentences.check(LogAnomaly.LOST_WRITE, result);
    assertThat(result.findings().getFirst().lines())
        .containsExactly("the log of k: 3 → 6, 4 → 7, 5 → 8");
  }

  /** Another leader did not know of it, and gave its offset to the next message. */
  @Test
  void aMessageIsLostIfAnotherOneIsGivenInItsPlace() {
    Script script = sent().did(2, "send", "9", "[4,9]");
    Sentences.check(
        LogAnomaly.LOST_WRITE, check(script.did(1, "poll", "null", "{\"k\":[[3,6],[4,9],[5,8]]}")));
  }

  @Test
  void aMessageThatWasNeverPolledIsCountedButNotLost() {
    CheckResult result = check(polled("[[3,6]]"));
    assertThat(result.verdict()).isEqualTo(Verdict.valid());
    assertThat(result.summary()).contains("2 were never polled");
  }

  /** Another consumer of the group can have had it, and its answer is lost. */
  @Test
  void aMessageThatAnUnansweredPollMayHaveTakenIsNotLost() {
    Script script = sent().did(1, "subscribe", "[\"k\"]");
    script.did(1, "poll", "null", "{\"k\":[[3,6]]}").invoke(2, "poll", "null").info(2);
    script.did(1, "poll", "null", "{\"k\":[[5,8]]}");
    assertThat(check(script).verdict()).isEqualTo(Verdict.valid());
    Script alone = sent().did(1, "subscribe", "[\"k\"]");
    alone.did(1, "poll", "null", "{\"k\":[[3,6]]}").did(1, "poll", "null", "{\"k\":[[5,8]]}");
    assertThat(check(alone).verdict()).isEqualTo(Verdict.invalid());
  }

  /** Jumps of a group are its right; one that was assigned its keys goes on where it was. */
  @Test
  void aJumpIsAViolationOnlyOfWhoWasAssigned() {
    for (String how : new String[] {"assign", "subscribe"}) {
      Script script = polled("[[3,6],[4,7],[5,8]]").did(2, how, "[\"k\"]");
      script.did(2, "poll", "null", "{\"k\":[[3,6]]}").did(2, "poll", "null", "{\"k\":[[5,8]]}");
      assertThat(check(script).verdict())
          .isEqualTo(how.equals("assign") ? Verdict.invalid() : Verdict.valid());
    }
  }

  /** What was polled in vain comes again, from where the transaction began. */
  @Test
  void anAbortedTransactionTakesNothingFromTheLog() {
    String answer = "[[\"poll\",{\"k\":[[4,7]]}]]";
    Script again = consumed().invoke(1, "txn", "[[\"poll\"]]").fail(1, "aborted", answer);
    again.did(1, "txn", "[[\"poll\"]]", answer);
    assertThat(check(again).verdict()).isEqualTo(Verdict.valid());
    Script further = consumed().invoke(1, "txn", "[[\"poll\"]]").fail(1, "aborted", answer);
    further.did(1, "txn", "[[\"poll\"]]", "[[\"poll\",{\"k\":[[5,8]]}]]");
    Sentences.check(LogAnomaly.LOST_WRITE, check(further));
    Script untold = consumed().invoke(1, "txn", "[[\"poll\"]]").fail(1, "aborted");
    untold.did(1, "txn", "[[\"poll\"]]", "[[\"poll\",{\"k\":[[5,8]]}]]");
    assertThat(check(untold).verdict()).isEqualTo(Verdict.invalid());
    Script crashed = consumed().invoke(1, "txn", "[[\"poll\"]]").info(1, answer);
    crashed.did(1, "txn", "[[\"poll\"]]", "[[\"poll\",{\"k\":[[5,8]]}]]");
    assertThat(check(crashed).verdict()).as("it may be committed").isEqualTo(Verdict.valid());
  }

  /** A consumer is never given what is not there, whatever becomes of its own transaction. */
  @Test
  void messagesPolledByAnAbortedTransactionMustExist() {
    Script script = consumed().invoke(1, "txn", "[[\"poll\"]]");
    script.fail(1, "aborted", "[[\"poll\",{\"k\":[[4,99]]}]]");
    Sentences.check(LogAnomaly.INCONSISTENT_OFFSETS, check(script));
  }

  /** Three messages, the first of which was consumed by a process that was assigned the log. */
  private static Script consumed() {
    return sent()
        .did(1, "assign", "[\"k\"]")
        .did(1, "txn", "[[\"poll\"]]", "[[\"poll\",{\"k\":[[3,6]]}]]");
  }

  @Test
  void aTransactionWithoutAnAnswerIsCommittedIfAPartOfItWasSeen() {
    Script crashed =
        new Script()
            .key(null)
            .invoke(0, "txn", "[[\"send\",\"x\",7],[\"send\",\"y\",7]]")
            .info(0, "[[\"send\",\"x\",[0,7]],[\"send\",\"y\",7]]")
            .did(1, "send", "[[\"send\",\"x\",8]]", "[[\"send\",\"x\",[0,8]]]")
            .did(2, "poll", "[[\"poll\"]]", "[[\"poll\",{\"x\":[[0,8]]}]]");
    assertThat(check(crashed).verdict()).as("it was aborted").isEqualTo(Verdict.valid());
    crashed.did(2, "poll", "[[\"poll\"]]", "[[\"poll\",{\"y\":[[5,7]]}]]");
    Sentences.check(LogAnomaly.LOST_WRITE, check(crashed));
    assertThat(check("read-uncommitted", crashed).verdict()).isEqualTo(Verdict.valid());
  }

  /** Consumers that begin with the next message never see the first ones, and are right. */
  @Test
  void missingFirstMessagesAreLostIfConsumersStartAtTheBeginning() {
    Script late = new Script().did(1, "poll", "null", "{}");
    late.did(0, "send", "6", "[3,6]").did(0, "send", "7", "[4,7]");
    late.did(1, "poll", "null", "{\"k\":[[4,7]]}");
    assertThat(check(late).summary())
        .startsWith("1 message at the start of k was never polled")
        .endsWith("use --model kafka=earliest or --model kafka=latest");
    assertThat(check("latest", late).verdict()).isEqualTo(Verdict.valid());
    Sentences.check(LogAnomaly.LOST_WRITE, check("earliest", late));
    assertThat(check(polled("[[4,7],[5,8]]")).verdict())
        .as("who begins with the next message is not given one that was there")
        .isEqualTo(Verdict.invalid());
    Script open = new Script().invoke(2, "txn", "[[\"send\",\"k\",9]]");
    open.did(0, "send", "6", "[3,6]").did(0, "send", "7", "[4,7]");
    open.did(1, "poll", "null", "{\"k\":[[4,7]]}");
    assertThat(check(open).verdict().word())
        .as("a log ends for its consumers where a transaction is open")
        .isEqualTo("UNKNOWN");
    Script taken = new Script().did(0, "send", "6", "[3,6]").did(0, "send", "7", "[4,7]");
    taken.invoke(2, "poll", "null").info(2).did(1, "poll", "null", "{\"k\":[[4,7]]}");
    assertThat(check(taken).verdict()).as("by the other poll").isEqualTo(Verdict.valid());
    assertThat(KafkaChecker.withSettings("earliest,latest")).isEmpty();
  }

  @Test
  void aMessageMayBeThereTwiceUnlessProducersAreIdempotent() {
    Script script = polled("[[3,6],[4,7],[5,8],[6,8]]");
    assertThat(check(script).summary()).contains("1 is duplicated");
    assertThat(check(script).verdict()).isEqualTo(Verdict.valid());
    Sentences.check(LogAnomaly.DUPLICATE, check("idempotent", script));
    assertThat(KafkaChecker.withSettings("idempotant")).isEmpty();
    Script older = polled("[[0,1],[1,1],[3,6],[4,7],[5,8]]");
    assertThat(check("idempotent", older).verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void onlyReadUncommittedConsumersMaySeeUncommittedMessages() {
    Script own = new Script().key(null);
    own.did(
        0, "txn", "[[\"send\",1,5],[\"poll\"]]", "[[\"send\",1,[0,5]],[\"poll\",{\"1\":[[0,5]]}]]");
    Sentences.check(LogAnomaly.PRECOMMITTED_READ, check(own));
    assertThat(check("read-uncommitted", own).verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void transactionsThatSawEachOtherAreACircle() {
    Script circle = new Script().key(null);
    circle
        .invoke(0, "txn", "[[\"send\",1,5],[\"poll\"]]")
        .invoke(1, "txn", "[[\"send\",2,6],[\"poll\"]]")
        .ok(0, "[[\"send\",1,[0,5]],[\"poll\",{\"2\":[[0,6]]}]]")
        .ok(1, "[[\"send\",2,[0,6]],[\"poll\",{\"1\":[[0,5]]}]]");
    Sentences.check(LogAnomaly.CYCLE, check(circle));
    assertThat(check("read-uncommitted", circle).verdict()).isEqualTo(Verdict.valid());
  }

  /** Process 0 is given what process 1 sent, which saw what began after process 0 had ended. */
  @Test
  void nothingIsSeenOfATransactionThatHasNotBegun() {
    Script script = new Script().key(null);
    script
        .invoke(1, "txn", "[[\"poll\"],[\"send\",1,5]]")
        .invoke(0, "poll", "[[\"poll\"]]")
        .ok(0, "[[\"poll\",{\"1\":[[0,5]]}]]")
        .did(2, "send", "[[\"send\",2,6]]", "[[\"send\",2,[0,6]]]")
        .ok(1, "[[\"poll\",{\"2\":[[0,6]]}],[\"send\",1,[0,5]]]");
    Sentences.check(LogAnomaly.CYCLE, check(script));
  }

  @Test
  void messagesThatPrecedeTheFirstSendAreNotGarbage() {
    assertThat(check(polled("[[1,99],[3,6],[4,7],[5,8]]")).verdict()).isEqualTo(Verdict.valid());
    Sentences.check(LogAnomaly.UNSENT_READ, check(polled("[[3,6],[4,7],[5,8],[6,99]]")));
  }

  /** Three messages, sent one by one. */
  private static Script sent() {
    return new Script()
        .did(0, "send", "6", "[3,6]")
        .did(0, "send", "7", "[4,7]")
        .did(0, "send", "8", "[5,8]");
  }

  private static Script polled(String messages) {
    return sent().did(1, "poll", "null", "{\"k\":" + messages + "}");
  }

  private static CheckResult check(Script script) {
    return check("", script);
  }

  private static CheckResult check(String settings, Script script) {
    return KafkaChecker.withSettings(settings)
        .orElseThrow()
        .check(script.history(), Budget.standard());
  }
}

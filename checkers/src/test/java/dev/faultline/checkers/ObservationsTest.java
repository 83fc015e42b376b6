package dev.faultline.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.automatic.AutomaticChecker;
import dev.faultline.checkers.automatic.SpecialModels;
import dev.faultline.checkers.history.HistoryExport;
import dev.faultline.checkers.linearizability.LargeHistory;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.checkers.linearizability.WriteOnceChecker;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.checkers.transactions.TransactionOptions;
import dev.faultline.checkers.transactions.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ObservationsTest {

  /** For each workload: an update, and the read that observes it, with its argument and result. */
  private static final String WORKLOADS =
      """
      write    | 1                | read    | null           | 1
      add      | 1                | read    | null           | [1]
      add      | 1                | read    | null           | 1
      enqueue  | 1                | dequeue | null           | 1
      transfer | {"from":0,"to":1,"amount":1} | read | null  | {"0":49,"1":51}
      txn      | [["append",1,1]] | txn     | [["r",1,null]] | [["r",1,[1]]]
      txn      | [["w",1,1]]      | txn     | [["r",1,null]] | [["r",1,1]]
      """;

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = WORKLOADS)
  void validNeedsASuccessfulRead(
      String update, String value, String read, String argument, String result) {
    Script script = new Script().key(null).did(0, update, value);
    script.did(0, update, value.replace("1]]", "2]]"));
    script.invoke(1, read, argument).fail(1, "refused").invoke(2, read, argument).info(2);
    assertThat(check(script)).startsWith("UNKNOWN no read succeeded").contains("2 attempts");
    assertThat(check(new Script().key(null).did(0, update, value).did(1, read, argument, result)))
        .startsWith("VALID");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = WORKLOADS)
  void validNeedsTheFinalReads(
      String update, String value, String read, String argument, String result) {
    Script script = new Script().key(null).did(0, update, value).did(1, read, argument, result);
    script.phase("final").invoke(1, read, argument).fail(1, "refused");
    assertThat(check(script)).startsWith("UNKNOWN no final read succeeded").contains("refused");
  }

  @Test
  void everyKeyThatIsWrittenOnceNeedsAFinalRead() {
    Script script = new Script().key("a").did(0, "write", "1").did(1, "read", "null", "1");
    script.key("b").did(0, "write", "2").phase("final").did(1, "read", "null", "2");
    Checker checker = new WriteOnceChecker();
    assertThat(checker.check(script.history(), Budget.standard()).verdict().word())
        .isEqualTo("UNKNOWN");
    script.key("a").did(1, "read", "null", "1");
    assertThat(checker.check(script.history(), Budget.standard()).verdict())
        .isEqualTo(Verdict.valid());
    script.did(2, "read", "null", "null");
    assertThat(checker.check(script.history(), Budget.standard()).verdict())
        .isEqualTo(Verdict.invalid());
  }

  @Test
  void oneSuccessfulFinalReadOfEachKeySuffices() {
    Script script = new Script().key("a").did(0, "write", "1").phase("final");
    script.invoke(1, "read", "null").fail(1, "refused").did(2, "read", "null", "1");
    assertThat(check(script)).startsWith("VALID");
    script.key("b").invoke(1, "read", "null").fail(1, "refused");
    assertThat(check(script)).startsWith("UNKNOWN no final read of b succeeded");
  }

  @Test
  void readsAfterAPauseAreFinalButAHistoryMayEndDuringAFault() {
    assertThat(check(readAndWritten().invoke(1, "read", "null").fail(1, "timeout")))
        .startsWith("VALID");
    assertThat(check(readAndWritten().at(10_000).invoke(1, "read", "null").fail(1, "timeout")))
        .startsWith("UNKNOWN no final read");
    assertThat(check(readAndWritten().invoke(1, "final-read", "null").fail(1, "timeout")))
        .startsWith("UNKNOWN no final read");
  }

  @Test
  void theLastReadOfASetIsFinal() {
    Script script = new Script().did(0, "add", "1").did(1, "read", "null", "[1]");
    script.did(0, "add", "2").invoke(1, "read", "null").info(1);
    assertThat(check(script)).startsWith("UNKNOWN no final read");
    assertThat(check(script.did(2, "read", "null", "[1,2]"))).startsWith("VALID");
  }

  @Test
  void aViolationStandsWithoutFinalReads() {
    Script script = new Script().did(0, "write", "1").did(1, "read", "null", "7").phase("final");
    assertThat(check(script.invoke(1, "read", "null").info(1))).startsWith("INVALID");
  }

  @Test
  void watchesAreCountedApartFromReads() {
    Script script = new Script().key(null);
    script.invoke(0, "write", "{\"k\":1}").ok(0, "{\"k\":1}", "{\"revision\":2}");
    script.invoke(0, "read", "null").ok(0, "{\"k\":1}", "{\"revision\":2}");
    script.invoke(1, "watch", "1").fail(1, "refused");
    assertThat(check(script)).startsWith("UNKNOWN no watch succeeded");
  }

  @Test
  void everyRuleNeedsAFinalAnswer() {
    Script script = new Script().key("a").did(0, "expect", "\"0\"", "0");
    script.key("b").did(0, "expect", "\"0\"", "0").phase("final").did(0, "expect", "\"0\"", "0");
    script.key("a").invoke(0, "expect", "\"0\"").fail(0, "refused");
    assertThat(check(new RulesChecker(), script)).startsWith("UNKNOWN no final read of a");
  }

  @Test
  void aQueueMustNotEndEmptyWithUndeliveredValues() {
    Checker checker = new LinearizabilityChecker(Models.named("unordered-queue").orElseThrow());
    Script script = new Script().did(0, "enqueue", "1").did(0, "enqueue", "2");
    assertThat(check(checker, script.did(1, "dequeue", "null", "2"))).startsWith("VALID");
    assertThat(check(checker, script.did(1, "dequeue", "null", "null")))
        .contains("UNKNOWN", "1 acknowledged value was never delivered, such as 1");
    assertThat(check(checker, script.invoke(2, "dequeue", "null").info(2))).startsWith("VALID");
  }

  @Test
  void aLogMustDeliverItsLastMessagesToAConsumerThatReachedTheEnd() {
    Checker kafka = SpecialModels.named("kafka").orElseThrow();
    assertThat(check(kafka, firstOfTwoPolled())).startsWith("VALID");
    assertThat(check(kafka, poll(firstOfTwoPolled(), 1, "{}")))
        .contains("UNKNOWN", "1 acknowledged message was never polled, such as 2 in a");
    assertThat(check(kafka, firstOfTwoPolled().phase("final"))).startsWith("UNKNOWN");
    assertThat(check(kafka, poll(firstOfTwoPolled().did(2, "assign", "[\"b\"]"), 2, "{}")))
        .startsWith("VALID");
    assertThat(check(kafka, poll(poll(firstOfTwoPolled(), 1, "{}"), 1, "{\"a\":[[1,2]]}")))
        .startsWith("VALID");
  }

  @Test
  void streamingChecksRequireTheSameEvidence() throws IOException {
    Path file = directory.resolve("history.ndjson");
    HistoryExport.write(
        readAndWritten().phase("final").invoke(1, "read", "null").info(1).history(), file);
    CheckResult inParts =
        LargeHistory.scan(file, Set.of(), Budget.standard())
            .check(new LinearizabilityChecker(Models.named("register").orElseThrow()));
    assertThat(inParts.details().members()).containsKey(CheckResult.MISSING_EVIDENCE);
    assertThat(inParts.summary()).startsWith("no final read succeeded");

    Script script = new Script().key(null).did(0, "txn", "[[\"append\",1,1]]");
    script.did(1, "txn", "[[\"r\",1,null]]", "[[\"r\",1,[1]]]").phase("final");
    HistoryExport.write(script.invoke(1, "txn", "[[\"r\",1,null]]").info(1).history(), file);
    CheckResult streamed =
        new TransactionChecker(Workload.APPEND, TransactionOptions.standard())
            .check(file, Budget.standard());
    assertThat(streamed.summary()).startsWith("no final read succeeded");
  }

  private static Script readAndWritten() {
    return new Script().did(1, "read", "null", "null").did(0, "write", "1");
  }

  private static Script firstOfTwoPolled() {
    Script script = new Script().key(null);
    script.did(0, "send", "[[\"send\",\"a\",1]]", "[[\"send\",\"a\",[0,1]]]");
    script.did(0, "send", "[[\"send\",\"a\",2]]", "[[\"send\",\"a\",[1,2]]]");
    return poll(script.did(1, "assign", "[\"a\"]"), 1, "{\"a\":[[0,1]]}");
  }

  private static Script poll(Script script, int process, String messages) {
    return script.did(process, "poll", "[[\"poll\"]]", "[[\"poll\"," + messages + "]]");
  }

  private static String check(Script script) {
    return check(new AutomaticChecker(), script);
  }

  private static String check(Checker checker, Script script) {
    CheckResult result = checker.check(script.history(), Budget.standard());
    return result.verdict().word() + " " + result.summary();
  }
}

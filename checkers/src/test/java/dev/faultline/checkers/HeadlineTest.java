package dev.faultline.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.json.JsonWriter;
import dev.faultline.checkers.linearizability.LinearizabilityChecker;
import dev.faultline.checkers.linearizability.Models;
import dev.faultline.checkers.logs.LogsChecker;
import dev.faultline.checkers.rules.RulesChecker;
import dev.faultline.checkers.transactions.TransactionChecker;
import dev.faultline.checkers.transactions.TransactionOptions;
import dev.faultline.checkers.transactions.Workload;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The headline of a finding, the event that it marks as impossible, and its checker's name. */
class HeadlineTest {

  private static final Checker REGISTER =
      new LinearizabilityChecker(Models.named("cas-register").orElseThrow());

  @Test
  void aStaleReadMarksTheRead() {
    Finding finding = first(REGISTER, new Script().did(0, "write", "8").did(1, "read", "null"));
    assertThat(finding.claim())
        .isEqualTo(
            "Stale read: client 1 read k as empty at 0.003 s, 1 ms after k=8 was acknowledged");
    assertThat(finding.impossibleEvent()).isEqualTo(3);
  }

  @Test
  void aRegisterWithoutAKeyIsDescribedWithoutOne() {
    Script script = new Script().key(null).did(0, "write", "8").did(1, "read", "null");
    assertThat(first(REGISTER, script).claim())
        .isEqualTo(
            "Stale read: client 1 read the register as empty at 0.003 s, 1 ms after the write of 8"
                + " was acknowledged");
  }

  @Test
  void aReadFromTheFutureMarksTheReadAndNotTheLaterWrite() {
    Finding finding = first(REGISTER, new Script().did(1, "read", "7").did(0, "write", "7"));
    assertThat(finding.events()).containsExactly(0, 1, 2, 3);
    assertThat(finding.impossibleEvent()).isEqualTo(1);
  }

  @Test
  void aDirtyReadMarksTheReaderAndNotTheWriterThatFailedLater() {
    Script script = new Script().key(null).invoke(0, "txn", "[[\"append\",\"x\",1]]");
    script.did(1, "txn", "[[\"r\",\"x\",null]]", "[[\"r\",\"x\",[1]]]").fail(0, "aborted");
    Finding finding =
        first(new TransactionChecker(Workload.APPEND, TransactionOptions.standard()), script);
    assertThat(finding.claim()).startsWith("Dirty read (G1a): ");
    assertThat(finding.impossibleEvent()).isEqualTo(2);
  }

  @Test
  void aFailedRuleNamesTheRequest() {
    Script script = new Script().did(0, "order", "1").key("unique").invoke(1, "expect", "\"0\"");
    script.ok(1, "1", JsonWriter.toString(RulesChecker.meta("GET /audit", "/duplicates")));
    Finding finding = first(new RulesChecker(), script);
    assertThat(finding.claim())
        .isEqualTo(
            "Rule violated: GET /audit returned duplicates=1, expected 0 (rule unique, client 1 at"
                + " 0.004 s)");
    assertThat(finding.impossibleEvent()).isEqualTo(3);
  }

  @Test
  void onlyInvariantViolationsAreShownUnderInvariants() {
    String exit = "{\"phase\":\"exited\",\"node\":\"n1\",\"code\":1,\"reason\":\"%s\"}";
    CheckResult invariant =
        check(new LogsChecker(), new Script().nemesis("phase", exit.formatted("a, but b")));
    assertThat(invariant.checker()).isEqualTo("logs");
    assertThat(invariant.displayName()).isEqualTo("invariants");
    CheckResult crash =
        check(new LogsChecker(), new Script().nemesis("phase", exit.formatted("disk full")));
    assertThat(crash.displayName()).isEqualTo("logs");
  }

  private static Finding first(Checker checker, Script script) {
    return check(checker, script).violations().getFirst();
  }

  private static CheckResult check(Checker checker, Script script) {
    return checker.check(script.history(), new Budget(Duration.ofMinutes(1), 64 << 20));
  }
}

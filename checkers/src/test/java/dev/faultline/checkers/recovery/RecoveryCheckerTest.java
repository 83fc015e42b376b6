package dev.faultline.checkers.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Budget;
import dev.faultline.checkers.Cause;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Property;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.Availability;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoveryCheckerTest {

  private static final String PARTITION =
      "{\"id\":\"%s\",\"fault\":\"partition\",\"targets\":[\"n1\"],\"effect\":\"%s\","
          + "\"detail\":\"isolate n1\"}";

  private static final String UNCAUGHT =
      "Exception in thread \"main\" java.util.concurrent.CompletionException: failed\n"
          + "\tat Server.main(Server.java:1)\n".repeat(80)
          + "Caused by: java.io.IOException: gap after entry 202\n";

  @Test
  void recovered() {
    CheckResult result =
        check(
            new Script()
                .phase("main")
                .at(100)
                .phase("heal")
                .at(2_000) // Earlier releases stored only the time after the nodes had restarted.
                .nemesis("phase", "{\"phase\":\"recovered\",\"nanos\":308000000}"));
    assertThat(result.verdict()).isEqualTo(Verdict.valid());
    assertThat(result.summary()).isEqualTo("recovered 1.9 s after healing");
  }

  @Test
  void aStallIsAViolationAlthoughHealingEndedIt() {
    String stall = "{\"nodes\":[\"n1\",\"n2\"],\"unreachable\":[\"n3\"],\"sinceNanos\":100000000}";
    Script script = new Script().at(30_100).nemesis("stalled-majority", stall);
    CheckResult result = check(script.phase("heal").phase("recovered"));
    Sentences.check(RecoveryChecker.Failure.STALLED_MAJORITY, result);
  }

  @Test
  void goingOnWithoutRecoveryIsAViolation() {
    CheckResult result =
        check(new Script().did(0, "write", "1").at(100).phase("heal").at(30_100).phase("end"));
    assertThat(result.verdict()).isEqualTo(Verdict.invalid());
    assertThat(result.findings())
        .singleElement()
        .satisfies(finding -> {
          Sentences.check(RecoveryChecker.Failure.NOT_RECOVERED, finding);
          assertThat(finding.events()).containsExactly(2, 3);
        });
  }

  @Test
  void onlyUnansweredWritesSuggestSlowness() {
    Supplier<Script> pending =
        () -> new Script().did(0, "write", "1").phase("heal").invoke(0, "write", "2");

    assertThat(check(pending.get().info(0).phase("end")).findings().getFirst().lines())
        .singleElement()
        .asString()
        .contains("--rate");
    assertThat(check(pending.get().fail(0, "no-leader").phase("end")).findings().getFirst().lines())
        .isEmpty();
  }

  @Test
  void aNodeThatCrashedWithoutExitingIsQuoted(@TempDir Path logs) throws IOException {
    Finding finding = withLog(logs, "no answer from n3, n1", UNCAUGHT + "INFO still running\n");

    assertThat(finding.about().which()).isEqualTo("logged java.io.IOException: gap after entry #");
    assertThat(finding.claim()).endsWith("; n1 " + finding.about().which());
    assertThat(withLog(logs, "no answer from n1", "panic: bad index 7\n").about().which())
        .isEqualTo("logged panic: bad index #");
  }

  @Test
  void oldCrashesOtherNodesAndLoggedErrorsAreNotBlamed(@TempDir Path logs) throws IOException {
    assertThat(
            List.of(
                withLog(logs, "no answer from n1", UNCAUGHT + "INFO restarted\n".repeat(60)),
                withLog(logs, "no answer from n10", UNCAUGHT),
                withLog(logs, "no answer from n1", "FATAL: the database is starting\n"),
                withLog(
                    logs, "no answer from n1", "ERROR retrying\njava.io.IOException: refused\n")))
        .map(Finding::about)
        .containsOnly(About.NOTHING);
  }

  @Test
  void aStoredExcuseGivesTheCause() {
    String phase = "{\"phase\":\"unrecovered\",\"doubt\":\"a reason\"";
    assertThat(List.of(",\"excuse\":\"failed-fault\"", ",\"excuse\":\"client-bug\"", ""))
        .flatMap(excuse -> Property.allIn(check(unrecovered(phase + excuse + "}"))))
        .map(Property::cause)
        .containsExactly(Cause.MACHINE, Cause.CLIENT, Cause.UNDECIDED);
  }

  @Test
  void aHiddenCrashIsSoughtInTheStoredNodes(@TempDir Path logs) throws IOException {
    Files.writeString(Files.createDirectories(logs.resolve("n1")).resolve("node.log"), UNCAUGHT);
    History history = unrecovered("{\"phase\":\"unrecovered\",\"nodes\":[\"n1\"]}").history();
    assertThat(
            new RecoveryChecker().check(new Recording(history, logs), Budget.standard()).summary())
        .contains("n1 logged");
  }

  private static Finding withLog(Path logs, String missing, String logOfN1) throws IOException {
    Files.writeString(Files.createDirectories(logs.resolve("n1")).resolve("node.log"), logOfN1);
    Script script =
        unrecovered("{\"phase\":\"unrecovered\",\"missing\":\"%s\"}".formatted(missing));
    return new RecoveryChecker()
        .check(new Recording(script.history(), logs), Budget.standard())
        .violations()
        .getFirst();
  }

  @Test
  void aClusterThatNeverAnsweredIsUnknown() {
    Script silent = new Script().invoke(0, "write", "1").fail(0, "no-driver");
    assertThat(check(silent.at(100).phase("heal").at(30_100).phase("unrecovered")).verdict())
        .isInstanceOf(Verdict.Unknown.class);
  }

  @Test
  void aClusterThatNeverTookAWriteIsUnknown() {
    Script refusing =
        new Script().did(0, "read", "null").invoke(0, "write", "1").fail(0, "http-415");
    assertThat(check(refusing.at(100).phase("heal").at(30_100).phase("unrecovered")).verdict())
        .isEqualTo(
            Verdict.unknown(
                "recovery cannot be checked, because no write succeeded before the faults were healed"));
  }

  @Test
  void aMachineWithoutTimeForTheHarnessIsToBlameFirst() {
    String missing = "{\"phase\":\"unrecovered\",\"missing\":\"no leader\",\"lateNanos\":%d}";

    CheckResult result = check(unrecovered(missing.formatted(3_500_000_000L)));

    assertThat(result.verdict()).isInstanceOf(Verdict.Unknown.class);
    assertThat(result.summary()).contains("no leader").endsWith("ran 3.5 s late");
    assertThat(check(unrecovered(missing.formatted(200_000_000L))).verdict())
        .isEqualTo(Verdict.invalid());
  }

  @Test
  void aClusterThatSharesItsProcessorsWithManyIsNotToBlame() {
    String busy = "{\"phase\":\"unrecovered\",\"lateNanos\":0,\"tasksPerProcessor\":%d}";

    assertThat(check(unrecovered(busy.formatted(15))).verdict())
        .isInstanceOf(Verdict.Unknown.class);
    assertThat(check(unrecovered(busy.formatted(3))).verdict()).isEqualTo(Verdict.invalid());
  }

  @Test
  void aHistoryCutShortIsUnknown() {
    assertThat(check(new Script().phase("main")).verdict()).isInstanceOf(Verdict.Unknown.class);
    assertThat(check(new Script().phase("main").phase("heal")).verdict())
        .isInstanceOf(Verdict.Unknown.class);
  }

  @Test
  void aHistoryWithoutFaultsHasNothingToRecoverFrom() {
    assertThat(check(new Script().did(0, "write", "1")).verdict()).isEqualTo(Verdict.valid());
  }

  @Test
  void availabilityOfEachFault() {
    History history =
        new Script()
            .did(0, "write", "1")
            .at(1_000)
            .nemesis("start", PARTITION.formatted("f1", "pending"))
            .did(0, "write", "2")
            .invoke(1, "write", "3")
            .fail(1, "unavailable")
            .invoke(2, "write", "4")
            .info(2)
            .invoke(3, "write", "5")
            .invoke(4, "write", "6")
            .at(2_000)
            .nemesis("stop", PARTITION.formatted("f1", "effective"))
            .at(2_100)
            .ok(4)
            .at(2_300)
            .invoke(5, "write", "7")
            .at(2_500)
            .ok(5)
            .nemesis("start", PARTITION.formatted("f2", "pending"))
            .history();
    FaultWindows faults = FaultWindows.of(history);
    assertThat(faults.windows()).extracting(FaultWindow::id).containsExactly("f1", "f2");
    assertThat(faults.windows().getFirst().startNanos()).isLessThan(1_500_000_000L);
    assertThat(faults.windows().getFirst().stopNanos()).isGreaterThan(1_500_000_000L);
    List<Availability> availability = Availability.of(history, faults);
    Availability first = availability.getFirst();
    assertThat(first.window().effect()).isEqualTo(FaultWindow.Effect.EFFECTIVE);
    assertThat(first.window().detail()).isEqualTo("isolate n1");
    assertThat(first.window().targets()).containsExactly("n1");
    assertThat(first.operations().ok()).isEqualTo(1);
    assertThat(first.operations().fail()).isEqualTo(1);
    // One ended so, one was invoked and never ended.
    assertThat(first.operations().info()).isEqualTo(2);
    // The success at 2.1 s was invoked under the fault and says nothing of the time after it.
    assertThat(first.nanosToFirstOk()).hasValue(500_000_000L);
    assertThat(availability.getLast().window().isStopped()).isFalse();
    assertThat(availability.getLast().nanosToFirstOk()).isEmpty();
    assertThat(Availability.medianNanosToFirstOk(availability))
        .containsOnly(Map.entry("partition", 500_000_000L));
  }

  @Test
  void theWaitBeforeTheFinalReadsIsNotRecoveryTime() {
    History history =
        new Script()
            .at(0)
            .phase("heal")
            .at(1_000)
            .phase("final")
            .at(31_000)
            .invoke(0, "write", "1")
            .at(31_500)
            .ok(0)
            .history();

    assertThat(Availability.nanosToFirstOk(history, 0, 0).orElseThrow())
        .isBetween(1_490_000_000L, 1_510_000_000L);
  }

  private static Script unrecovered(String phase) {
    return new Script()
        .did(0, "write", "1")
        .at(100)
        .phase("heal")
        .at(30_100)
        .nemesis("phase", phase);
  }

  private static CheckResult check(Script script) {
    return new RecoveryChecker().check(new Recording(script.history(), null), Budget.standard());
  }
}

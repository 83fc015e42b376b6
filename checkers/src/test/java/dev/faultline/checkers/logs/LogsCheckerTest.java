package dev.faultline.checkers.logs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Script;
import dev.faultline.checkers.Sentences;
import dev.faultline.checkers.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogsCheckerTest {

  @TempDir private Path logs;

  @Test
  void aStackTraceIsAWarningWithItsLines() throws IOException {
    log(
        "n2",
        List.of(
            "12:00:00 INFO started",
            "12:00:01 ERROR java.lang.IllegalStateException: term 4 went back to 3",
            "\tat dev.example.Core.step(Core.java:12)",
            "Caused by: java.io.IOException: disk",
            "12:00:02 INFO on we go"));
    CheckResult result = check(new Script(), logs);
    assertThat(result.verdict()).isEqualTo(Verdict.valid());
    assertThat(result.findings())
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.severity()).isEqualTo(Finding.Severity.WARNING);
          Sentences.check(LogsChecker.LogAnomaly.LOGGED_ERROR, finding);
          assertThat(finding.lines()).hasSize(3).last().asString().contains("Caused by");
        });
  }

  @Test
  void errorsDuringTheFinalShutdownAreNoWarnings() throws IOException {
    log("n1", List.of("12:00:01 FATAL: could not écrire"));
    ShutdownMark.write(logs);
    Files.writeString(
        logs.resolve("n1/node.log"),
        "12:00:09 FATAL: terminating connection due to administrator command\n",
        StandardOpenOption.APPEND);
    assertThat(check(new Script(), logs).findings())
        .singleElement()
        .satisfies(finding -> assertThat(finding.claim()).endsWith("could not écrire"));
  }

  @Test
  void theCauseOfAWarningIsNoAlarm() throws IOException {
    List<String> cause =
        List.of("java.io.EOFException", "\tat java.base/java.io.DataInputStream.readFully()");
    log(
        "n1",
        Stream.concat(Stream.of("12:00:01 [RecvWorker:2] WARN Cnx - broken"), cause.stream())
            .toList());
    log(
        "n2",
        Stream.concat(Stream.of("12:00:01 [RecvWorker:2] ERROR Cnx - broken"), cause.stream())
            .toList());
    assertThat(check(new Script(), logs).findings())
        .singleElement()
        .satisfies(finding ->
            assertThat(finding.claim()).startsWith("Error in log: n2 logged at node.log:2"));
  }

  @Test
  void anErrorIsAnAlarmWhateverWasLoggedBeforeIt() throws IOException {
    log("n1", List.of("12:00:01 INFO snapshot", "java.lang.OutOfMemoryError: Java heap space"));
    assertThat(check(new Script(), logs).findings()).hasSize(1);
  }

  @Test
  void alarmsThatDifferOnlyInNumbersAreOne() throws IOException {
    log(
        "n1",
        IntStream.range(0, 1000)
            .mapToObj(i -> i + " ERROR java.io.IOException: connection " + i + " reset")
            .toList());
    assertThat(check(new Script(), logs).findings())
        .singleElement()
        .satisfies(finding -> {
          Sentences.check(LogsChecker.LogAnomaly.LOGGED_ERROR, finding);
          assertThat(finding.lines()).hasSize(1);
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "panic: runtime error: index out of range",
        "fatal error: all goroutines are asleep - deadlock!",
        "{\"level\":\"panic\",\"msg\":\"tocommit(11) is out of range\"}",
        "Exception in thread \"main\" java.lang.OutOfMemoryError: Java heap space",
        "2026-11-23 FATAL cannot open log",
        "kv: log.c:7: append: Assertion `n > 0' failed.",
        "thread 'main' panicked at src/main.rs:4:5",
      })
  void recognisesAlarms(String line) throws IOException {
    log("n1", List.of(line));
    assertThat(check(new Script(), logs).findings()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "INFO took snapshot at index 7",
        "WARN non-fatal: retrying",
        "{\"level\":\"warn\",\"msg\":\"lost leader\"}",
        "INFO ExceptionHandler installed",
      })
  void leavesOtherLinesAlone(String line) throws IOException {
    log("n1", List.of(line));
    assertThat(check(new Script(), logs).findings()).isEmpty();
  }

  @Test
  void aNodeThatExitedUnaskedIsAViolationWithItsLastLines() throws IOException {
    log("n2", IntStream.range(0, 100).mapToObj(i -> "line " + i).toList());
    CheckResult result =
        check(
            new Script().nemesis("phase", "{\"phase\":\"exited\",\"node\":\"n2\",\"code\":1}"),
            logs);
    assertThat(result.verdict()).isEqualTo(Verdict.invalid());
    Sentences.check(LogsChecker.LogAnomaly.EXITED, result);
    assertThat(result.findings().getFirst().lines()).hasSize(20).last().isEqualTo("line 99");
    assertThat(result.findings().getFirst().events()).containsExactly(0);
  }

  @Test
  void aBrokenPromiseIsNotLaidAtTheDoorOfTheNodeThatFoundIt() {
    String told = "{\"phase\":\"exited\",\"node\":\"n2\",\"code\":1,\"reason\":\"%s\"}";
    Sentences.check(
        LogsChecker.LogAnomaly.EXITED,
        check(new Script().nemesis("phase", told.formatted("all agree, but n1 does not")), logs));
    String thrown = "java.lang.IllegalStateException: expected 1, but there is 2";
    Sentences.check(
        LogsChecker.LogAnomaly.EXITED,
        check(new Script().nemesis("phase", told.formatted(thrown)), logs));
  }

  private static final String MISTAKE =
      "java.lang.IllegalStateException: TxnRequest was answered with Put";

  @Test
  void anInternalErrorReturnedToAClientIsAViolation() throws IOException {
    log(
        "n1",
        List.of(
            "12:00:00 ERROR a request failed for a reason that is no answer",
            "java.util.concurrent.CompletionException: " + MISTAKE,
            "\tat dev.example.Service.put(Service.java:12)",
            "12:00:02 INFO on we go"));
    CheckResult result = check(failing("INTERNAL: internal error: " + MISTAKE), logs);
    assertThat(result.verdict()).isEqualTo(Verdict.invalid());
    Sentences.check(LogsChecker.LogAnomaly.INTERNAL_ERROR, result);
    assertThat(result.findings().getFirst().events()).containsExactly(1);
    assertThat(result.findings().getFirst().lines()).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "java.lang.IllegalStateException: n1 is not the leader",
        "java.lang.IllegalStateException: Server is shutting down"
      })
  void aRefusalIsNoMistakeWhateverItIsCalled(String refusal) throws IOException {
    log("n1", List.of("12:00:00 ERROR " + refusal));
    assertThat(check(failing("INTERNAL: " + refusal), logs).verdict()).isEqualTo(Verdict.valid());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "INTERNAL: RST_STREAM closed stream. HTTP/2 error code: INTERNAL_ERROR",
        "INTERNAL: Encountered end-of-stream mid-frame",
        "UNAVAILABLE: io exception java.io.IOException: Connection reset by peer",
        "UNKNOWN: java.util.concurrent.RejectedExecutionException: shutting down",
        "INTERNAL: " + MISTAKE, // which only the client's own library knows of
      })
  void errorsCausedByFaultsAreNotViolations(String error) throws IOException {
    log("n1", List.of("12:00:00 ERROR java.io.IOException: Connection reset by peer"));
    assertThat(check(failing(error), logs).verdict()).isEqualTo(Verdict.valid());
  }

  private static Script failing(String error) {
    return new Script().key("k").invoke(0, "read", "null").fail(0, error);
  }

  @Test
  void logsMayBeMissingOrNotText() throws IOException {
    assertThat(check(new Script(), null).verdict()).isEqualTo(Verdict.valid());
    assertThat(check(new Script(), logs.resolve("none")).verdict()).isEqualTo(Verdict.valid());
    Files.createDirectories(logs.resolve("n1"));
    Files.write(logs.resolve("n1/node.log"), new byte[] {(byte) 0xff, (byte) 0xfe, 0, 1, '\n'});
    assertThat(check(new Script(), logs).verdict()).isEqualTo(Verdict.valid());
  }

  private void log(String node, List<String> lines) throws IOException {
    Files.createDirectories(logs.resolve(node));
    Files.write(logs.resolve(node).resolve("node.log"), lines);
  }

  private static CheckResult check(Script script, @Nullable Path logs) {
    return new LogsChecker().check(new Recording(script.history(), logs), Budget.standard());
  }
}

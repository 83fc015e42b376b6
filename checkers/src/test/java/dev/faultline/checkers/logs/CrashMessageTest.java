package dev.faultline.checkers.logs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CrashMessageTest {

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '~',
      value = {
        "panic: tocommit(12) is out of range [lastIndex(11)] => panic: tocommit(#) is out of range [lastIndex(#)]",
        "panic: member 8e9e05c52164694d not found [recovered] => panic: member # not found",
        "panic: BAD checksum 9D87DA64, not EECEFACC or eecefacc => panic: BAD checksum #, not # or #",
        "panic: want 3, but got 4 => panic: want # but got #",
        "fatal error: concurrent map writes => fatal error: concurrent map writes",
        "{\"level\":\"fatal\",\"ts\":\"1\",\"msg\":\"failed to open WAL\",\"error\":\"open /tmp/a1/0.wal: bad crc\"} => failed to open WAL: open #: bad crc",
        "2026-01-01 10:00:00.1 C | etcdserver: read wal error => etcdserver: read wal error",
        "thread 'main' panicked at src/log.rs:40:9: => panicked at src/log.rs:#:#:",
        "Kernel pid terminated (application_controller) ({start_failure,store,{bad_file,/tmp/n1/a.dets,7}}) => {start_failure,store,{bad_file,#,#}}",
        "Kernel pid terminated (application_controller) ({start_failure,store,{bad_fi => {start_failure,store,{bad_fi",
        "kv: log.c:7: append: Assertion `n > 0' failed. => Assertion `n > #' failed",
        "Exception in thread \"main\" java.io.IOException: no entry 7 => java.io.IOException: no entry #"
      })
  void theMessageLosesWhatVariesBetweenRuns(String line, String message) {
    assertThat(message(List.of("starting", line, "", "goroutine 1 [running]:"))).contains(message);
  }

  @Test
  void aRuntimeErrorIsNamedAfterItsFunction() {
    assertThat(
            message(
                List.of(
                    "panic: runtime error: invalid memory address or nil pointer dereference",
                    "goroutine 90 [running]:",
                    "runtime.gopanic({0xe1, 0x2})",
                    "\t/usr/lib/go/src/runtime/panic.go:884 +0x212",
                    "go.etcd.io/bbolt.(*Tx).page(0x0, 0x3)")))
        .contains(
            "panic: runtime error: invalid memory address or nil pointer dereference in bbolt.(*Tx).page");
  }

  @Test
  void aFatalMessageThatTheNodeSurvivedIsNotTheReason() {
    List<String> lines = new ArrayList<>(List.of("FATAL: the database system is starting up"));
    lines.addAll(Collections.nCopies(60, "LOG: checkpoint"));
    assertThat(message(lines)).isEmpty();
  }

  @Test
  void aJavaServerIsNamedAfterTheRootCauseOfItsLastError() {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "10:00:01 ERROR Peer - Lost the leader",
                "java.io.EOFException",
                "10:00:02 ERROR Main - Unexpected exception, exiting",
                "java.lang.RuntimeException: cannot start"));
    lines.addAll(Collections.nCopies(60, "\tat store.Main.run(Main.java:7)"));
    lines.addAll(
        List.of(
            "Caused by: java.io.IOException: epoch 4 is older than entry 71",
            "\t... 4 more",
            "10:00:02 WARN Peer - Interrupted",
            "java.lang.InterruptedException",
            "10:00:02 ERROR Main - Exiting with code 1"));
    assertThat(message(lines)).contains("java.io.IOException: epoch # is older than entry #");

    lines.addAll(Collections.nCopies(60, "10:00:03 INFO Peer - Following"));
    assertThat(message(lines)).as("the server survived the error").isEmpty();
  }

  @Test
  void aPanicIsTheSameFindingWithAndWithoutAPowerLoss(@TempDir Path logs) throws IOException {
    Path log = Files.createDirectory(logs.resolve("n1")).resolve("node.log");
    Files.writeString(log, "panic: page 12 already freed\n");
    for (String reason : List.of("", ExitCause.AFTER_POWER_LOSS)) {
      String exit =
          "{\"phase\":\"exited\",\"node\":\"n1\",\"code\":2,\"reason\":\"" + reason + "\"}";
      Recording recording = new Recording(new Script().nemesis("phase", exit).history(), logs);
      Finding crash = new LogsChecker().check(recording, Budget.standard()).violations().getFirst();
      assertThat(crash.about().which()).isEqualTo("logged panic: page # already freed");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '~',
      textBlock =
          """
          1 => Traceback (most recent call last):¶  File "a.py", line 3, in save¶    v[k]¶KeyError: 'k7' => logged KeyError: 'k#' in save
          1 => FATAL: busy¶Traceback (most recent call last):¶  File "a.py", line 3, in <module>¶ZeroDivisionError: x => logged ZeroDivisionError: x
          139 => Traceback (most recent call last):¶  File "a.py", line 3, in send¶BrokenPipeError: x => killed by SIGSEGV
          1 => /a.js:3¶  ^¶TypeError: x is not a function¶    at f (/a.js:3:1)¶¶Node.js v22.1.0 => logged TypeError: x is not a function
          1 => Exception in thread "io-3" a.BException: x¶\tat a.B.c()¶Caused by: a.CError: gap 4 => logged a.CError: gap #
          101 => thread 'main' panicked at src/a.rs:4:9:¶no entry 7¶note: run with => logged panicked at src/a.rs:#:#: no entry #
          134 => terminate called after throwing 'E'¶  what(): gap => logged terminate called after throwing 'E' what(): gap
          134 => Assertion failed: n > 0 (a.c: put: 7) => logged Assertion failed: n > # (a.c: put: #)
          134 => free(): invalid pointer => logged free(): invalid pointer
          134 => listening => killed by SIGABRT
          1 => Runtime terminating during boot ({badarg,7})¶Crash dump is being written => logged Runtime terminating during boot ({badarg,#})
          1 => fatal: start: segment 12 overlaps => logged fatal: start: segment # overlaps
          1 => 2026-12-28T10:00:01Z fatal: start: no metadata¶INFO closing => logged fatal: start: no metadata
          1 => {"level":"error","ts":1,"msg":"open","error":"bad crc"} => logged open: bad crc
          1 => Mon Dec 28 10:00:01 giving up => last logged giving up
          3 => 10:00 INFO took a snapshot => exit code 3
          """)
  void everyExitHasASymptom(int exitCode, String log, String symptom) {
    assertThat(CrashMessage.identify(List.of(log.split("¶")), exitCode).symptom())
        .isEqualTo(symptom);
  }

  @Test
  void aMorePreciseMessageKeepsTheReleasedOneAsAnAlias() {
    assertThat(
            CrashMessage.identify(List.of("thread 'a' panicked at a.rs:4:9:", "gap"), 101)
                .legacySymptom())
        .contains("logged panicked at a.rs:#:#:");
  }

  @Test
  @Tag("nightly")
  void aCrashIsNotNamedAfterItsShutdown(@TempDir Path logs) throws IOException {
    List<String> log = new ArrayList<>(List.of("ERROR roll", "java.io.IOException: no segment"));
    for (int i = 0; i < 10_000; i++) {
      log.addAll(List.of("ERROR append", "a.ServerNotReadyException: state is CLOSING"));
    }

    assertThat(exitAfter(logs, log).symptom()).isEqualTo("logged java.io.IOException: no segment");
    assertThat(exitAfter(logs, log).legacySymptom())
        .contains("logged a.ServerNotReadyException: state is CLOSING");
  }

  @Test
  void anExceptionWithoutAMessageIsNamedWithItsMethod(@TempDir Path logs) throws IOException {
    assertThat(
            exitAfter(
                    logs,
                    List.of(
                        "ERROR load",
                        "java.io.EOFException",
                        "\tat java.base/java.io.DataInputStream.readInt(D.java:1)",
                        "\tat a.b.Header.read(Header.java:9)"))
                .symptom())
        .isEqualTo("logged java.io.EOFException in Header.read");
  }

  @Test
  void theSimulatorsLastLineDoesNotNameACrash(@TempDir Path logs) throws IOException {
    CrashMessage.Crash crash = exitAfter(logs, List.of("corrupt segment", "[exit code 1]"));

    assertThat(crash.symptom()).isEqualTo("logged corrupt segment");
    assertThat(crash.legacySymptom()).contains("last logged exit code #]");
  }

  @Test
  void theFirstErrorIsNotOneOfTheNetwork(@TempDir Path logs) throws IOException {
    Path log =
        Files.write(
            logs.resolve("node.log"),
            List.of(
                "ERROR a",
                "java.net.ConnectException: refused",
                "ERROR b",
                "java.io.IOException: Negative position",
                "ERROR c",
                "java.io.IOException: not open"));

    assertThat(CrashMessage.firstErrorIn(log)).contains("java.io.IOException: Negative position");
  }

  private static CrashMessage.Crash exitAfter(Path logs, List<String> lines) throws IOException {
    return CrashMessage.ofExit(List.of(Files.write(logs.resolve("node.log"), lines)), 1);
  }

  private static Optional<String> message(List<String> lines) {
    return Optional.of(CrashMessage.identify(lines, 1).symptom())
        .filter(symptom -> ExitCause.of(symptom) == ExitCause.MESSAGE)
        .map(symptom -> symptom.substring("logged ".length()));
  }
}

package dev.faultline.harness.explain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.results.WallClockAnchor;
import dev.faultline.results.explain.Explanation.LogLine;
import dev.faultline.results.explain.Explanation.Logs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogAnalysisTest {

  private static final List<String> N1 = List.of("n1");
  private static final String STARTED = "00:00:01.000 started on port 20001\n";
  private static final String SKIPPED = "00:00:02.000 skipped entry 17\n";
  private static final String RESTARTED = "00:00:02.500 restarted\n";

  @TempDir Path directory;

  private Path logs(String text) throws IOException {
    Path logs = Files.createTempDirectory(directory, "logs");
    Files.writeString(Files.createDirectory(logs.resolve("n1")).resolve("node.log"), text);
    return logs;
  }

  /** Analyzes a run whose violation is at 3 s. */
  private LogAnalysis analysis(String log) throws IOException {
    return new LogAnalysis(
        logs(log), false, N1, new WallClockAnchor(Instant.EPOCH, 0), 3_000_000_000L);
  }

  @Test
  void findsTheLinesOfFailingBranchesThatPassingBranchesLack() throws IOException {
    LogAnalysis analysis = analysis(STARTED + SKIPPED + RESTARTED + "00:00:04.000 too late\n");
    analysis.addRun(logs(STARTED + SKIPPED.replace("17", "4") + RESTARTED), true, false);
    analysis.addRun(logs(STARTED), false, true);

    assertThat(analysis.select(N1, false).distinctive())
        .map(each -> each.line().text())
        .containsExactly("restarted", "skipped entry 17");

    analysis.addRun(logs(STARTED.replace("20001", "20011") + RESTARTED), false, false);

    Logs logs = analysis.select(N1, false);
    assertThat(logs.distinctive())
        .map(each -> each.line().text() + ": " + each.failingRuns() + ", " + each.passingRuns())
        .containsExactly("skipped entry 17: 2, 0");
    assertThat(logs.recent()).map(LogLine::text).endsWith("restarted");
  }

  @Test
  void showsALongPanicFromItsFirstLine() throws IOException {
    String panic =
        """
        {"level":"panic","ts":"2024-01-01T00:00:02.900Z","msg":"tocommit(12) is out of range"}
        panic: tocommit(12) is out of range

        goroutine 7 [running]:
        """
            + "raft.(*raftLog).commitTo()\n\tlog.go:237\n".repeat(50);

    Logs logs = analysis(STARTED + panic + "00:00:02.950 stopping\n").select(N1, false);

    assertThat(logs.panics().getFirst().lines())
        .startsWith(
            "PANIC tocommit(12) is out of range",
            "panic: tocommit(12) is out of range",
            "goroutine 7 [running]:",
            "raft.(*raftLog).commitTo()");
    assertThat(logs.recent())
        .map(LogLine::text)
        .containsExactly("started on port 20001", "stopping");
  }

  @Test
  void showsTheLastJavaExceptionOnlyOfANodeThatCrashed() throws IOException {
    LogAnalysis analysis =
        analysis(
            """
            00:00:01.000 WARN the peer closed the connection
            java.io.EOFException
            \tat kv.Peer.read(Peer.java:10)
            00:00:02.900 ERROR cannot continue
            java.lang.IllegalStateException: entry 7 is missing
            \tat kv.Log.apply(Log.java:31)
            Caused by: java.io.IOException: short read
            \tat kv.Log.read(Log.java:12)
            00:00:02.950 INFO exiting
            """);

    assertThat(analysis.select(N1, true).panics().getFirst().lines())
        .hasSize(4)
        .startsWith("java.lang.IllegalStateException: entry 7 is missing");
    assertThat(analysis.select(N1, false).panics()).isEmpty();
  }

  @Test
  void anExceptionIsShownOnlyIfItNamesTheOperationOrIsGoneWithoutTheFault() throws IOException {
    String python =
        """
        job 700000082 failed
        Traceback (most recent call last):
          File "/app/tasks.py", line 9, in confirm
        billiard.einfo.ExceptionWithTraceback:
        \"""
        Traceback (most recent call last):
          File "/app/tasks.py", line 3, in run
            confirm()
          File "/app/tasks.py", line 9, in confirm
          File "/usr/lib/python3/dist-packages/django/query.py", line 1, in get
        DoesNotExist: no row 48
        """;
    String ruby =
        """
        Sequel::DatabaseDisconnectError - Lost connection:
        \t/usr/share/rubygems-integration/all/gems/sequel-5/lib/sequel.rb:1:in `query'
        \t/usr/lib/ruby/vendor_ruby/sequel/dataset.rb:2:in `update'
        \t/app/config.ru:10:in `move'
        """;
    LogAnalysis analysis = analysis(python + ruby);
    List<LoggedException> caused =
        LoggedException.surplus(
            analysis.exceptionsIn(logs(python + ruby)), analysis.exceptionsIn(logs(python)));

    assertThat(analysis.exceptionAbout(Identifiers.in("n=48"), List.of())).isEmpty();
    assertThat(
            analysis.exceptionAbout(Identifiers.in("n=700000082"), List.of()).orElseThrow().lines())
        .containsExactly(
            "DoesNotExist: no row 48",
            "File \"/app/tasks.py\", line 9, in confirm",
            "File \"/app/tasks.py\", line 3, in run");
    assertThat(analysis.exceptionAbout(Identifiers.in(""), caused).orElseThrow().lines())
        .containsExactly(
            "Sequel::DatabaseDisconnectError - Lost connection:", "/app/config.ru:10:in `move'");
  }
}

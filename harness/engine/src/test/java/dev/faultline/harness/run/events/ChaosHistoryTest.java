package dev.faultline.harness.run.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.faultline.checkers.Budget;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Recording;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.faults.FaultWindow;
import dev.faultline.checkers.faults.FaultWindows;
import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryLines;
import dev.faultline.checkers.history.HistoryReader;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.recovery.RecoveryChecker;
import dev.faultline.checkers.stats.StatsChecker;
import dev.faultline.harness.run.events.RunEvent.MainPhaseBegan;
import dev.faultline.harness.run.events.RunEvent.PhaseBegan;
import dev.faultline.harness.run.events.RunEvent.Unrecovered;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Faults of another tool, from its lines to verdicts. */
class ChaosHistoryTest {

  private static final Instant BEGIN = Instant.parse("2026-11-23T15:45:00Z");
  private static final Map<String, String> NAMES = names();

  @TempDir Path directory;
  private Path file;
  private final StringBuilder lines = new StringBuilder();
  private int index;

  private static Map<String, String> names() {
    Map<String, String> names = new LinkedHashMap<>();
    names.put("db1", "n1");
    names.put("n1", "n1");
    names.put("n2", "n2");
    return names;
  }

  private static long seconds(long seconds) {
    return Duration.ofSeconds(seconds).toNanos();
  }

  private void write(Event event) {
    HistoryLines.append(lines, index++, event);
  }

  private void write(long second, int process) {
    Event invocation = Event.invoke(process, "write", "k1", Json.of(second)).at(seconds(second));
    write(invocation);
    write(invocation.ok(Json.of(second)));
  }

  /** A run of clients at 1 s, 10 s and 20 s whose cluster does not recover after 15 s. */
  @BeforeEach
  void recordARun() throws IOException {
    write(NemesisEvents.of(0, NemesisEvents.clock(BEGIN)));
    write(NemesisEvents.of(0, new MainPhaseBegan(List.of(), 1, List.of())));
    write(1, 1);
    write(10, 1);
    write(NemesisEvents.of(seconds(15), new PhaseBegan("heal")));
    write(20, 1);
    write(NemesisEvents.of(seconds(25), new Unrecovered("no node leads", "", 0, 0)));
    write(NemesisEvents.of(seconds(26), new PhaseBegan("end")));
    file = directory.resolve("history.ndjson");
    Files.writeString(file, lines);
  }

  private History with(String told) throws IOException {
    ChaosLog log = ChaosLog.parse(told, "chaos.txt", NAMES);
    assertThat(log.errors()).isEmpty();
    ChaosHistory.add(file, log.faults());
    return HistoryReader.read(file);
  }

  private static CheckResult stats(History history) {
    return new StatsChecker().check(new Recording(history, Path.of("")), Budget.standard());
  }

  @Test
  void faultsLieWhereTheirTimesSay() throws IOException {
    History history =
        with(
            """
            # Each line is a time, what is broken, where, and whether that begins or ends.
            2026-11-23T15:45:05.5Z loss db1,n2 begin
            1795448707             loss n1,n2  end  # 7 s
            2026-11-23T16:45:12+01:00 upgrade begin
            2026-11-23T16:00:00Z late n1 begin
            """);
    List<FaultWindow> faults = FaultWindows.of(history).windows();
    assertThat(faults)
        .extracting(FaultWindow::fault, FaultWindow::targets, FaultWindow::detail)
        .containsExactly(
            tuple("loss", List.of("n1", "n2"), "loss n1, n2"),
            tuple("upgrade", List.of(), "upgrade"));
    assertThat(faults.getFirst().startNanos()).isEqualTo(5_500_000_000L);
    assertThat(faults.getFirst().stopNanos()).isEqualTo(seconds(7));
    assertThat(faults.getLast().isStopped()).isFalse();
    assertThat(stats(history).verdict()).isInstanceOf(Verdict.Valid.class);
  }

  @Test
  void aRunWithoutTheFaultsThatWereAnnouncedIsNoTest() throws IOException {
    History none = with("2026-11-23T15:45:18Z loss n1 begin\n");
    assertThat(stats(none).summary()).contains("planned fault of another tool never began");
    assertThat(stats(with("2026-11-23T15:45:05Z loss n1 begin\n")).verdict())
        .as("what was added last counts")
        .isInstanceOf(Verdict.Valid.class);
    assertThat(FaultWindows.of(HistoryReader.read(file)).windows()).hasSize(1);
  }

  @Test
  void theSystemNeedNotRecoverFromWhatGoesOn() throws IOException {
    Recording over = new Recording(with("2026-11-23T15:45:07Z loss n1 end\n"), directory);
    assertThat(new RecoveryChecker().check(over, Budget.standard()).verdict())
        .isInstanceOf(Verdict.Invalid.class);
    Recording on = new Recording(with("2026-11-23T15:45:07Z loss n1 begin\n"), directory);
    assertThat(new RecoveryChecker().check(on, Budget.standard()).verdict())
        .isEqualTo(
            Verdict.unknown(
                "the cluster did not recover while another tool's fault (loss n1) was still active"));
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "yesterday loss n1 begin, 'yesterday' is not a valid time",
        "1795448707000 loss n1 begin, not a valid Unix time in seconds",
        "2026-11-23T15:45:05 loss n1 begin, use a form such as 2026-11-23T15:45:21.5Z",
        "1795448707 loss n3 begin, unknown node 'n3'; the nodes are n1",
        "1795448707 loss n1 started, expected 'begin' or 'end'",
        "1795448707 begin, \"expected a time, a fault name, the nodes\""
      })
  void aLineThatIsNotAFaultIsReported(String line, String why) {
    assertThat(ChaosLog.parse("\n" + line + "\n", "chaos.txt", NAMES).errors())
        .singleElement()
        .asString()
        .contains("chaos.txt, line 2: ", why);
  }

  @Test
  void aLineThatIsBeingWrittenIsLeftForLater() {
    assertThat(ChaosLog.parse("17954487", "chaos.txt", NAMES).errors()).isEmpty();
  }
}

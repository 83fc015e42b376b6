package dev.faultline.results;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.FindingFactory;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.replicas.ReplicaAnomaly;
import dev.faultline.results.RunSummary.RetainedData;
import dev.faultline.results.text.ScreenStyle;
import dev.faultline.results.text.ScreenText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FinalScreenTest {

  private static final Path DIRECTORY = Path.of("results/runs/2026-11-23T02-14-07Z-register");

  @TempDir Path scratch;
  private History history;

  @BeforeEach
  void record() {
    history = Runs.history(scratch, Runs.STALE_READ);
  }

  @Test
  void aViolationIsShownWithTheOperationsThatProveItAndTheFaultsActiveThen() {
    String screen =
        render(
            Runs.summary("INVALID", null, 1),
            Runs.result("linearizable", Verdict.invalid(), "broken", Runs.staleRead()),
            Runs.result("stats", Verdict.valid(), "fine"));

    Wording.check("run: INVALID", screen);
  }

  @Test
  void aValidRunShowsItsGuaranteeAndFaults() {
    String screen =
        render(
            Runs.summary("VALID", null, 0),
            Runs.result("linearizable", Verdict.valid(), "all keys are linearizable"));

    Wording.check("run: VALID", screen);
  }

  @Test
  void anUnknownRunGivesTheReasonAndWhatToDo() {
    String screen =
        render(
            Runs.deviating(Runs.summary("UNKNOWN", null, 2), "leader-reads-locally"),
            Runs.result(
                "linearizable",
                Verdict.unknown("the search of key k3 ran out of its 60 s"),
                "no verdict"),
            Runs.result("stats", Verdict.unknown("no pause was ever effective"), "vacuous"));

    Wording.check("run: UNKNOWN", screen);
  }

  @Test
  void anUnreachedFailpointIsNamedInTheAdvice() {
    history =
        Runs.history(
            scratch,
            """
            {"time":1,"process":"nemesis","type":"info","f":"stop","value":{"id":"p1","fault":"failpoint","targets":[],"effect":"ineffective","variant":"stall","site":"lock:9:serve"}}
            """);

    assertThat(render(Runs.summary("UNKNOWN", "no node made the call", 2)))
        .containsIgnoringWhitespaces("failpoint at lock:9:serve. Check that the function runs");
  }

  @Test
  void aCheckThatFellShortCanBeGivenMoreTime() {
    RunSummary run = Runs.summary("UNKNOWN", "out of time", 2);

    assertThat(render(run, Runs.result("linearizable", Verdict.unknown("out of time"), "x")))
        .contains("The history is complete");
    assertThat(
            render(
                Runs.summary("UNKNOWN", "no client reached the cluster", 2),
                Runs.result("linearizable", Verdict.unknown("out of time"), "x")))
        .as("more was wrong than the check")
        .contains("Run it again.");
    assertThat(
            render(
                Runs.summary("UNKNOWN", "the disk is full", 2),
                Runs.result("linearizable", Verdict.unknown("out of time"), "x")))
        .as("another run would end as this one did")
        .contains("Free space, or keep runs elsewhere with --out.");
  }

  @Test
  void aTimeOfTheHistoryIsFoundInTheNodesLogs() {
    RunSummary run =
        Runs.with(
            Runs.summary("INVALID", null, 1),
            new WallClockAnchor(Instant.parse("2026-11-23T02:14:10.500Z"), 1_000_000_000L),
            null);

    assertThat(render(run, Runs.result("linearizable", Verdict.invalid(), "x", Runs.staleRead())))
        .contains("  12.371 s is 02:14:21.871 UTC in the node logs\n");
  }

  /** Simulated nodes leave no logs, and a seed does the same again. */
  @Test
  void aSimulatedRunOmitsWhatAppliesOnlyToRealNodes() {
    RunSummary invalid =
        Runs.with(Runs.summary("INVALID", null, 1), new WallClockAnchor(Instant.EPOCH, 0), null);
    assertThat(
            render(
                Runs.simulated(invalid),
                Runs.result("linearizable", Verdict.invalid(), "x", Runs.staleRead())))
        .doesNotContain("logs");
    assertThat(render(Runs.simulated(Runs.summary("UNKNOWN", "nothing was read", 2))))
        .contains("Try another --seed");
  }

  @Test
  void anUnknownVerdictMentionsAnOverloadedMachine() {
    RunSummary unknown = Runs.starved(Runs.summary("UNKNOWN", "no pause was ever effective", 2));
    RunSummary valid = Runs.starved(Runs.summary("VALID", null, 0));

    assertThat(render(unknown))
        .startsWith(
            "UNKNOWN  no pause was ever effective; the machine was overloaded (scheduling lag of"
                + " up to 3.5 s)\n")
        .contains("Run it again on an idle machine");
    assertThat(render(valid)).contains("overloaded at times (scheduling lag of up to 3.5 s)");
  }

  @Test
  void reportsOmittedNodeDataAndHowToKeepIt() {
    RunSummary run = Runs.summary("UNKNOWN", "no time", 2);

    assertThat(render(Runs.with(run, null, new RetainedData(12_400_000, 233_000_000))).lines())
        .contains("  node data  12 MB kept, 233 MB deleted; reproduce it with --keep-data for all");
    assertThat(render(Runs.with(run, null, new RetainedData(900, 0)))).doesNotContain("node data");
  }

  @Test
  void theSystemIsDescribedWhereMoreThanItsNameIsKnown() {
    RunSummary run = Runs.summary("VALID", null, 0);

    assertThat(render(run)).doesNotContain("  system ");
    assertThat(render(Runs.inDocker(run, "3.5.16")).lines())
        .contains("  system     raft 3.5.16, docker, packets");
  }

  @Test
  void describesAViolationOutsideTheHistory() {
    Finding exit =
        new Finding(
            Finding.Severity.VIOLATION,
            "node n3 exited unasked at 31.2 s with status 134",
            null,
            List.of(),
            List.of("one", "two", "three", "four", "panic: index out of range [7] with length 7"));
    Finding warning =
        new Finding(
            Finding.Severity.WARNING, "n1 logged a stack trace", null, List.of(), List.of());

    String screen =
        render(
            Runs.summary("INVALID", null, 1),
            Runs.result("logs", Verdict.invalid(), "a node exited", exit, warning),
            Runs.result("recovery", Verdict.invalid(), "no recovery within 30 s"));

    assertThat(screen.lines().limit(7))
        .as("the end of the log, which tells why")
        .containsExactly(
            "INVALID  node n3 exited unasked at 31.2 s with status 134",
            "  two",
            "  three",
            "  four",
            "  panic: index out of range [7] with length 7",
            "  also       no recovery within 30 s",
            "  warning    n1 logged a stack trace");
  }

  @Test
  void explainsWhyARunFailedBeforeItWasChecked() {
    String screen = render(Runs.summary("INVALID", "the cluster did not recover", 1));

    assertThat(screen).startsWith("INVALID  the cluster did not recover\n");
  }

  @Test
  void colourOnlyPaintsTheWord() {
    RunSummary run = Runs.summary("INVALID", null, 1);
    CheckResult result = Runs.result("linearizable", Verdict.invalid(), "broken", Runs.staleRead());
    String plain =
        new FinishedRun(run, history, List.of(result), DIRECTORY).screen(ScreenStyle.STORED);
    String painted =
        new FinishedRun(run, history, List.of(result), DIRECTORY)
            .screen(new ScreenStyle(ScreenText.WIDTH, true))
            .replace("directory  " + DIRECTORY, "report     " + DIRECTORY.resolve("report.html"));

    assertThat(plain).doesNotContain("\u001b");
    assertThat(painted).startsWith("\u001b[1;31mINVALID\u001b[0m  register");
    assertThat(painted.replaceAll("\u001b\\[[0-9;]*m", "")).isEqualTo(plain);
  }

  @Test
  void fitsAScreenHoweverMuchThereIsToShow() {
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < 40; i++) {
      lines.append(
          """
          {"time":%d,"process":%d,"type":"invoke","f":"write","key":"k","value":"%s","node":"n1"}
          """
              .formatted(i, i, "v".repeat(200)));
    }
    Finding large =
        new Finding(
            Finding.Severity.VIOLATION,
            "a claim ".repeat(30),
            "k",
            IntStream.range(0, 40).boxed().toList(),
            List.of());
    Finding warning =
        new Finding(Finding.Severity.WARNING, "a warning", null, List.of(), List.of());
    Finding[] findings =
        Stream.concat(Stream.of(large), Collections.nCopies(20, warning).stream())
            .toArray(Finding[]::new);

    String screen =
        new FinishedRun(
                Runs.summary("INVALID", null, 1),
                Runs.history(scratch, lines.toString()),
                List.of(Runs.result("linearizable", Verdict.invalid(), "broken", findings)),
                DIRECTORY)
            .screen(ScreenStyle.STORED);

    assertThat(screen.lines()).allMatch(line -> line.length() <= ScreenText.WIDTH);
    assertThat(screen.lines().count()).isLessThanOrEqualTo(28);
    assertThat(screen).contains("… and 31 more operations").contains("… and 17 more");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4, 8, 40, 2_000})
  void theVerdictAndTheReportStayVisibleHoweverLongTheEvidenceIs(int length) throws IOException {
    Files.writeString(new RunDirectory(scratch).reportHtml(), "");
    Finding finding =
        new Finding(
            Finding.Severity.VIOLATION,
            "Stale read: " + "a long claim ".repeat(length),
            "k3",
            Runs.staleRead().events(),
            Collections.nCopies(4, "x".repeat(10 * length)));

    String screen =
        new FinishedRun(
                Runs.summary("INVALID", null, 1),
                history,
                List.of(Runs.result("linearizable", Verdict.invalid(), "broken", finding)),
                scratch)
            .screen(new ScreenStyle(80, false));

    assertThat(Terminals.visible(screen)).contains("INVALID  Stale read:").endsWith("report.html");
  }

  @Test
  void aFullDiskIsNotBlamedOnABusyMachine() {
    String reason = "the disk is full: the history cannot be written: No space left on device";

    assertThat(render(Runs.starved(Runs.summary("UNKNOWN", reason, 2))))
        .startsWith("UNKNOWN  " + reason + "\n")
        .contains("Free space, or keep runs elsewhere with --out.")
        .doesNotContain("idle", "overloaded");
  }

  @ParameterizedTest
  @ValueSource(ints = {60, 80, 200})
  void fitsTheTerminalCommandsExcepted(int width) {
    String lines =
        """
        {"time":100000000,"process":11,"type":"invoke","f":"write","key":"k","value":"%s","node":"n1"}
        {"time":200000000,"process":11,"type":"info","f":"write","key":"k","value":"%s","node":"n1"}
        """
            .formatted("v".repeat(200), "v".repeat(200));
    Finding finding =
        new Finding(
            Finding.Severity.VIOLATION, "a claim ".repeat(30), "k", List.of(0, 1), List.of());

    String screen =
        new FinishedRun(
                Runs.summary("INVALID", null, 1),
                Runs.history(scratch, lines),
                List.of(Runs.result("linearizable", Verdict.invalid(), "broken", finding)),
                DIRECTORY)
            .screen(new ScreenStyle(width, false));

    assertThat(screen.lines().filter(line -> !line.contains("./faultline")))
        .isNotEmpty()
        .allMatch(line -> line.length() <= width);
  }

  private String render(RunSummary run, CheckResult... results) {
    return new FinishedRun(run, history, List.of(results), DIRECTORY).screen(ScreenStyle.STORED);
  }

  @Test
  void aDivergenceShowsEveryReplica() {
    List<String> lines =
        List.of("n1: hash a", "n2: hash b", "n3: hash a", "k on n2: 1", "k on n1: 2");
    Finding diverged =
        new FindingFactory(history)
            .violation(ReplicaAnomaly.DIVERGED_CONTENTS, "", () -> "n2 and n1 differ")
            .withLines(lines);

    assertThat(
            render(
                Runs.summary("INVALID", null, 1),
                Runs.result("replicas", Verdict.invalid(), "x", diverged)))
        .contains(lines);
  }
}

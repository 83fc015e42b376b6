package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.explain.Explainer;
import dev.faultline.harness.run.Workers;
import dev.faultline.harness.shrink.StoredFinding;
import dev.faultline.harness.simulation.programs.PatchedJvm;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.explain.Explanation;
import dev.faultline.results.explain.Explanation.LostFile;
import dev.faultline.results.explain.Message;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Explains the lost writes of a C server that never syncs its log. */
@Tag("nightly")
class ExplainIT {

  private static final String PLAN =
      """
      {"version": 1, "steps": [
        {"id": "pause", "at": "50ms", "for": "20ms", "fault": "pause:one", "nodes": ["n1"]},
        {"id": "power", "at": "300ms", "for": "20ms", "fault": "disk:lost-writes", "nodes": ["n1"]},
        {"id": "late", "at": "900ms", "for": "20ms", "fault": "disk:lost-writes", "nodes": ["n1"]}]}
      """;

  @TempDir static Path directory;
  private static Path run;
  private static String screen;
  private static Explanation explanation;

  @BeforeAll
  static void explain() throws Exception {
    assumeTrue(
        System.getProperty("os.name").equals("Linux")
            && System.getProperty("os.arch").equals("amd64"),
        "the simulator requires Linux on x86-64");
    for (String name : List.of("store.c", "store.yaml")) {
      Files.copy(Path.of("src/test/resources/explain", name), directory.resolve(name));
    }
    Files.writeString(directory.resolve("plan.json"), PLAN);
    execute(List.of("cc", "-g", "-o", "store", "store.c"));
    assertThat(
            faultline(
                "run --system=store.yaml --cluster=simulated --plan=plan.json --duration=1s"
                    + " --rate=50 --seed=1 --progress=none --without=loss,delay,power-loss"))
        .contains("INVALID");
    screen = faultline("explain latest --no-shrink --time-limit=20m");
    run = RunDirectory.resolvePointer(directory.resolve("results/runs/latest"));
    explanation = Explanation.read(run.resolve("explain.json"));
  }

  private static String faultline(String arguments) throws Exception {
    List<String> command = new ArrayList<>(HarnessProcess.JVM);
    command.addAll(List.of(arguments.split(" ")));
    return execute(command);
  }

  private static String execute(List<String> command) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().put("COLUMNS", "80");
    builder.environment().put("FAULTLINE_WORKERS", "1");
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    return output;
  }

  @Test
  void onlyTheFirstPowerLossAndItsLostWriteAreNecessary() {
    assertThat(explanation.causes())
        .map(cause -> cause.conclusion() + ": " + cause.fault().replaceFirst(" at [\\d.]+ s.*", ""))
        .containsExactly(
            "unnecessary: n1 paused",
            "necessary: power loss at n1",
            "necessary: the loss of the unsynced changes to wal on n1");
  }

  @Test
  void showsTheLostBytesAndTheResponsesThatDependedOnThem() {
    Explanation.PowerLoss loss =
        Objects.requireNonNull(explanation.trace()).powerLosses().getFirst();
    LostFile file = loss.files().getFirst();

    assertThat(file.file()).isEqualTo("wal");
    assertThat(file.ranges())
        .containsExactly(new Explanation.Range(file.sizeAfter(), file.sizeBefore()));
    assertThat(file.syncBeganNanos()).isNull();
    assertThat(loss.sent())
        .map(Message::operation)
        .contains(explanation.operations().getFirst().index());
  }

  @Test
  void theSummaryNamesTheFaultyFunctionOnOneScreen() {
    assertThat(screen)
        .containsIgnoringWhitespaces(
            "It wrote to wal, and responded before that was synced.",
            "append_record store.c:29 handle_put store.c:50");
    assertThat(run.resolve("explain.txt"))
        .content()
        .containsIgnoringWhitespaces("append_record from store.c:50 lookup from store.c:51");
    assertThat(screen.lines().dropWhile(line -> !line.startsWith("INVALID")))
        .hasSizeBetween(1, 23)
        .allMatch(line -> line.length() <= 80);
  }

  @Test
  void callTreesEndAtTheResponse() {
    assertThat(Objects.requireNonNull(explanation.trace()).callTrees())
        .isNotEmpty()
        .allSatisfy(tree -> assertThat(tree.frames().getLast()).contains("respond"));
  }

  @Test
  @Tag("scheduled")
  void aCrashWithALoggedErrorRecursWhenTheRunIsMinimizedAndVaried() throws Exception {
    assertThat(
            faultline(
                "run --system=store.yaml --cluster=simulated --arguments=5 --faults=none --duration=500ms"
                    + " --rate=50 --seed=1 --progress=none --out=crashes"))
        .contains("Node crashed");

    assertThat(faultline("explain latest --time-limit=20m --out=crashes"))
        .containsIgnoringWhitespaces(
            "minimized to", "uncaught exception: FATAL: too many requests");
    assertThat(
            RunDirectory.resolvePointer(directory.resolve("crashes/latest")).resolve("explain.txt"))
        .content()
        .contains("Every branch fails");
  }

  @Test
  @Tag("scheduled")
  void twoWorkersGiveTheSameResults() throws Exception {
    List<String> progress = new ArrayList<>();
    try (Workers workers = new Workers(Optional.of(2), PatchedJvm.Compilers.FIRST, progress::add)) {
      Explanation parallel =
          new Explainer(Duration.ofMinutes(20), workers, progress::add)
              .explain(StoredFinding.read(run), null);

      assertThat(parallel).usingRecursiveComparison().ignoringFields("run").isEqualTo(explanation);
      assertThat(progress).noneMatch(line -> line.contains("one run at a time"));
    }
  }

  @Test
  void aHuntReportsACrashUnderItsLoggedMessage() throws Exception {
    assertThat(
            faultline(
                "hunt --system=store.yaml --arguments=5 --faults=none --duration=500ms --runs=1"
                    + " --rate=50 --seed=1 --progress=none --out=hunt --json"))
        .contains("logs: exited unasked: logged FATAL: too many requests");
  }

  @Test
  void tsharkReadsEveryRequestInTheCapture() throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/tshark")), "tshark is not installed");
    String pcap = run.resolve("messages.pcap").toString();

    String fields = "-Y http.request -T fields -e http.request.method -e http.request.uri";
    String requests = execute(List.of(("tshark -n -r " + pcap + " " + fields).split(" ")));

    assertThat(
            requests
                .lines()
                .filter(line -> line.contains("\t"))
                .map(line -> line.replace('\t', ' ')))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(
            Message.File.read(run.resolve("messages.json")).messages().stream()
                .filter(message -> message.from().equals(Message.CLIENT))
                .map(Message::text)
                .toList());
  }
}

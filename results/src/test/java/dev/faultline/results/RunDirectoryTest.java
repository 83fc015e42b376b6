package dev.faultline.results;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunDirectoryTest {

  private static final Instant STARTED = Instant.parse("2026-11-23T02:14:07.999Z");

  @TempDir Path base;

  private RunDirectory begin(String name, Instant started) throws IOException {
    RunDirectory run = RunDirectory.prepare(base, name, started);
    run.makeLatest();
    return run;
  }

  @Test
  void isNamedByTimeAndScenarioAndHasAPlaceForEverything() throws IOException {
    RunDirectory run = RunDirectory.prepare(base.resolve("results/runs"), "register", STARTED);

    assertThat(run.path()).isEqualTo(base.resolve("results/runs/2026-11-23T02-14-07Z-register"));
    assertThat(run.logs()).isDirectory();
    assertThat(
            Stream.of(
                    run.runJson(),
                    run.scenarioYaml(),
                    run.planJson(),
                    run.historyNdjson(),
                    run.resultsJson(),
                    run.junitXml(),
                    run.summaryMarkdown(),
                    run.logs("n1"))
                .map(path -> run.path().relativize(path).toString()))
        .containsExactly(
            "run.json",
            "scenario.yaml",
            "plan.json",
            "history.ndjson",
            "results.json",
            "junit.xml",
            "summary.md",
            "logs/n1");
  }

  @Test
  void keepsNamesWithinTheDirectory() throws IOException {
    for (String name : List.of("../../etc", "a/b c", "", "..", "ünï")) {
      Path path = begin(name, STARTED).path();
      assertThat(path.getParent()).isEqualTo(base);
      assertThat(path.getFileName().toString()).matches("2026-11-23T02-14-07Z-[\\p{L}0-9._-]+");
    }
    assertThat(begin("nachtprüfung", STARTED).path().getFileName())
        .hasToString("2026-11-23T02-14-07Z-nachtprüfung");
    assertThat(begin("夜".repeat(100), STARTED).path()).isDirectory();
  }

  @Test
  void runsThatStartInTheSameSecondDoNotMeet() throws Exception {
    Callable<Path> create = () -> begin("register", STARTED).path();
    try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
      List<Future<Path>> created =
          threads.invokeAll(IntStream.range(0, 40).mapToObj(_ -> create).toList());
      Set<Path> paths = created.stream().map(Future::resultNow).collect(Collectors.toSet());

      assertThat(paths).hasSize(40).allMatch(Files::isDirectory);
      assertThat(paths).contains(base.resolve(RunDirectory.LATEST).toRealPath());
    }
    try (Stream<Path> files = Files.list(base)) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .as("nothing but the runs and the pointer")
          .noneMatch(name -> name.startsWith("."));
    }
  }

  @Test
  void latestIsARelativeLinkToTheNewest() throws IOException {
    begin("first", STARTED);
    RunDirectory second = begin("second", STARTED.plusSeconds(60));

    assertThat(Files.readSymbolicLink(base.resolve(RunDirectory.LATEST)))
        .isEqualTo(second.path().getFileName());
  }

  @Test
  void aFileOfTheUserThatIsCalledLatestIsLeftAlone() throws IOException {
    Path own = Files.writeString(base.resolve(RunDirectory.LATEST), "1.4.2");
    begin("first", STARTED);
    assertThat(own).hasContent("1.4.2");
  }

  @Test
  void aLatestThatWasRestoredAsACopyIsReplacedUnlessItHasChanged() throws IOException {
    RunDirectory first = begin("first", STARTED);
    Files.writeString(first.historyNdjson(), "events");
    Path latest = base.resolve(RunDirectory.LATEST);
    Files.delete(latest);
    first.copyTo(latest);
    Path notes = Files.writeString(latest.resolve("notes.txt"), "mine");

    begin("second", STARTED.plusSeconds(60));
    assertThat(notes).hasContent("mine");
    Files.delete(notes);
    RunDirectory third = begin("third", STARTED.plusSeconds(120));

    assertThat(Files.readSymbolicLink(latest)).isEqualTo(third.path().getFileName());
    assertThat(first.historyNdjson()).hasContent("events");
  }

  @Test
  void latestPassesByARunThatNeverBegan() throws IOException {
    RunDirectory first = RunDirectory.prepare(base, "first", STARTED);
    first.makeLatest();
    RunDirectory.prepare(base, "second", STARTED.plusSeconds(60));

    assertThat(Files.readSymbolicLink(base.resolve(RunDirectory.LATEST)))
        .isEqualTo(first.path().getFileName());
  }

  @Test
  void opensARunByItsPathAndByEitherKindOfPointer() throws IOException {
    RunDirectory run = begin("register", STARTED);
    Files.createFile(run.historyNdjson());
    Path pointer = Files.createDirectory(base.resolve("elsewhere")).resolve(RunDirectory.LATEST);
    Files.writeString(pointer, "../" + run.path().getFileName() + "\n");

    assertThat(RunDirectory.open(run.path())).isEqualTo(run);
    assertThat(RunDirectory.open(base.resolve(RunDirectory.LATEST)))
        .as("the pointer will point at another run")
        .isEqualTo(run);
    assertThat(RunDirectory.open(pointer).historyNdjson()).exists();
  }

  @Test
  void reportsWhatIsMissingIfADirectoryHasNoRun() throws IOException {
    RunDirectory empty = begin("register", STARTED);
    Path file = Files.writeString(base.resolve("history.ndjson.gz"), "x");

    assertThatThrownBy(() -> RunDirectory.open(base.resolve("nowhere")))
        .isInstanceOf(StoredResultsException.class)
        .hasMessageContaining("nowhere does not exist");
    assertThatThrownBy(() -> RunDirectory.open(empty.path()))
        .isInstanceOf(StoredResultsException.class)
        .hasMessageContaining("has no history.ndjson");
    assertThatThrownBy(() -> RunDirectory.open(file))
        .isInstanceOf(StoredResultsException.class)
        .hasMessageContaining("is a file");
    assertThatThrownBy(() -> RunDirectory.open(base))
        .isInstanceOf(StoredResultsException.class)
        .hasMessageContaining("It holds runs")
        .hasMessageContaining(base.resolve("latest").toString());
  }
}

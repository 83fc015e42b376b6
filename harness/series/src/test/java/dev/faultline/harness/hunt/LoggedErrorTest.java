package dev.faultline.harness.hunt;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.About;
import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.logs.LogsChecker.LogAnomaly;
import dev.faultline.harness.Seed;
import dev.faultline.harness.run.SimulatedRun;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.campaign.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoggedErrorTest {

  private static final List<String> KINDS = List.of("a", "b", "c", "d");

  private record Planted(int number, List<String> errors, boolean isInvalid) {}

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5, 8})
  @Tag("nightly")
  void onlyTheFirstRunOfEachErrorIsKeptAcrossWorkersResumesAndShards(int workers)
      throws IOException {
    Random random = new Random(workers);
    List<Planted> runs =
        IntStream.rangeClosed(1, 24)
            .mapToObj(number ->
                new Planted(
                    number,
                    KINDS.stream().filter(_ -> random.nextInt(4) == 0).toList(),
                    random.nextInt(4) == 0))
            .toList();
    Map<Path, HuntFile> shards = new LinkedHashMap<>();
    for (int shard : List.of(1, 2)) {
      Path out = directory.resolve("shard" + shard);
      List<Planted> own = runs.stream().filter(run -> run.number % 2 == shard % 2).toList();
      new HuntFile(
              new Seed(1),
              Optional.empty(),
              new LinkedHashMap<>(),
              List.of(),
              new Shard(shard, 2),
              new HuntRecord(),
              new Corpus())
          .write(out);
      resume(out, own.subList(0, 5), workers);
      resume(out, own.subList(5, own.size()), workers);
      shards.put(out, HuntFile.read(out));
      assertReports(HuntFile.read(out), own, out);
    }
    HuntFile merged = HuntFile.merge(shards);
    Path out = Files.createDirectory(directory.resolve("merged"));
    new KeptRuns(merged.record()).copyFrom(shards, out);
    assertReports(merged, runs, out);
  }

  private static void assertReports(HuntFile hunt, List<Planted> runs, Path out)
      throws IOException {
    Set<Integer> kept = new TreeSet<>();
    runs.stream().filter(Planted::isInvalid).limit(1).forEach(run -> kept.add(run.number));
    assertThat(hunt.record().loggedErrors().stream().map(LoggedError::kind))
        .hasSameElementsAs(runs.stream().flatMap(run -> run.errors.stream()).toList());
    for (LoggedError error : hunt.record().loggedErrors()) {
      List<Planted> having =
          runs.stream().filter(run -> run.errors.contains(error.kind())).toList();
      assertThat(error.runs()).isEqualTo(having.size());
      assertThat(Path.of(requireNonNull(error.storedDirectory()), "scenario.yaml"))
          .hasContent("run " + having.getFirst().number);
      kept.add(having.getFirst().number);
    }
    try (Stream<Path> files = Files.list(out)) {
      assertThat(files.filter(Files::isDirectory).count()).isEqualTo(kept.size());
    }
    assertThat(hunt.record().totals().invalidRuns())
        .isEqualTo(runs.stream().filter(Planted::isInvalid).count());
  }

  /** Decides whether to store each run while up to {@code workers} runs are unreported. */
  private static void resume(Path out, List<Planted> runs, int workers) throws IOException {
    HuntFile hunt = HuntFile.read(out);
    Deque<HuntedRun> unreported = new ArrayDeque<>();
    for (Planted planted : runs) {
      HuntedRun run = new HuntedRun(planted.number, new LinkedHashMap<>(), resultOf(planted));
      if (planted.isInvalid || hunt.record().hasNewLoggedError(run.run())) {
        // Both shards use the same names.
        RunDirectory stored =
            new RunDirectory(Files.createDirectory(out.resolve("run" + (planted.number + 1) / 2)));
        Files.createFile(stored.planJson());
        Files.writeString(stored.scenarioYaml(), "run " + planted.number);
        run = run.storedIn(Optional.of(stored.path()), Optional.empty());
      }
      unreported.add(run);
      if (unreported.size() == workers) {
        new KeptRuns(hunt.record()).add(unreported.remove());
      }
    }
    for (HuntedRun run : unreported) {
      new KeptRuns(hunt.record()).add(run);
    }
    hunt.write(out);
  }

  private static SimulatedRun resultOf(Planted run) {
    Finding error =
        new Finding(
            Finding.Severity.WARNING, LogAnomaly.PROGRAMMING_ERROR, "", null, List.of(), List.of());
    List<Finding> errors =
        run.errors.stream().map(kind -> error.with(About.NOTHING.withWhich(kind))).toList();
    Verdict verdict = run.isInvalid ? Verdict.invalid() : Verdict.valid();
    return new SimulatedRun(
        new HistoryBuilder().build(),
        List.of(new CheckResult("logs", verdict, "crashed", errors, new Json.Obj(Map.of()), 0, 0)),
        verdict,
        0,
        0,
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        Map.of(),
        List.of());
  }
}

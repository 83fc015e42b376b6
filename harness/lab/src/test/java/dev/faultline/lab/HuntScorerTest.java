package dev.faultline.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.CheckResult;
import dev.faultline.checkers.Verdict;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.hunt.HuntRecord;
import dev.faultline.harness.hunt.LoggedError;
import dev.faultline.results.RunDirectory;
import dev.faultline.results.RunResults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HuntScorerTest {
  private static final String KIND = "logs: internal-error";
  private static final BenchmarkBug BUG =
      new BenchmarkBug(
          "bug",
          List.of(),
          Optional.of(Pattern.compile("bug reached")),
          Optional.of(Pattern.compile("bug triggered")),
          Pattern.compile("^logs"),
          false);

  @TempDir Path directory;

  @Test
  void aLineCountsAlthoughItIsWrittenInPartsAndThenDeleted() throws IOException {
    try (HuntScorer scorer = new HuntScorer(directory, List.of(BUG))) {
      log("run", "bug reached\nbug trig");
      observe(scorer, 1);
      log("run", "gered\n");
      FileTree.delete(directory.resolve("run"));

      HuntScore score = observe(scorer, 2);

      assertThat(score.reached()).isEqualTo(Map.of("bug", 1.0));
      assertThat(score.triggered()).isEqualTo(Map.of("bug", 2.0));
      assertThat(score.reported()).isEmpty();
    }
  }

  @Test
  void aRunDoesNotInheritTheLinesOfAnEarlierOneWithItsName() throws IOException {
    try (HuntScorer scorer = new HuntScorer(directory, List.of(BUG))) {
      log("run", "bug triggered\n");
      observe(scorer, 1);
      FileTree.delete(directory.resolve("run"));
      log("run", "started\n");
      storeViolation("run");
      observe(scorer, 2);

      scorer.attribute(KIND, "run", 3);

      assertThat(observe(scorer, 3).reported()).isEmpty();
    }
  }

  @Test
  void aBugIsReportedOnlyUnderItsKindAndAtTheTimeOfItsRun() throws IOException {
    try (HuntScorer scorer = new HuntScorer(directory, List.of(BUG))) {
      log("run", "bug triggered\n");
      observe(scorer, 1);
      storeViolation("run");
      observe(scorer, 2);

      scorer.attribute("linearizable: stale-read", "run", 3);
      assertThat(observe(scorer, 3).reported()).isEmpty();

      scorer.attribute(KIND, "run", 4);
      assertThat(observe(scorer, 4).reported()).isEqualTo(Map.of("bug", 2.0));
    }
  }

  @Test
  void aListedLoggedErrorReportsItsBugAlthoughTheRunIsValid() throws IOException {
    Pattern kind = Pattern.compile("NullPointerException.*put");
    BenchmarkBug bug =
        new BenchmarkBug("bug", List.of(), BUG.reached(), BUG.triggered(), kind, true);
    try (HuntScorer scorer = new HuntScorer(directory, List.of(bug))) {
      log("run", "bug triggered\n");
      observe(scorer, 1);
      scorer.attribute(
          new LoggedError("NullPointerException in A.get", "", List.of(), 1, 1, "run"), 2);
      scorer.attribute(
          new LoggedError("NullPointerException in A.put", "", List.of(), 1, 1, "run"), 3);
      assertThat(observe(scorer, 4).reported()).isEqualTo(Map.of("bug", 3.0));
    }
  }

  private void log(String run, String text) throws IOException {
    Path logs = Files.createDirectories(directory.resolve(run).resolve("logs/n1"));
    Files.writeString(
        logs.resolve("node.log"), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  private void storeViolation(String run) throws IOException {
    CheckResult result =
        new CheckResult(
            "logs", Verdict.invalid(), "internal-error", List.of(), new Json.Obj(Map.of()), 0, 0);
    RunResults.of(List.of(result), List.of())
        .write(new RunDirectory(directory.resolve(run)).resultsJson());
  }

  private static HuntScore observe(HuntScorer scorer, int second) throws IOException {
    MeteredHunt hunt = new MeteredHunt(new HuntRecord(), Duration.ofSeconds(second));
    scorer.observe(hunt.record(), hunt.cpuTime());
    return scorer.score(hunt, Duration.ofMinutes(1));
  }
}

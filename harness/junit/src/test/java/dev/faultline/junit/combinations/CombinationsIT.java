package dev.faultline.junit.combinations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cluster.ClusterKind;
import dev.faultline.harness.shrink.StoredFinding;
import dev.faultline.results.FindingKinds;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.loader.launch.JarLauncher;
import tools.jackson.databind.JsonNode;

/**
 * Tests each way to supply a system with each command, on each cluster kind. {@code
 * docs/reference/combinations.md} states what a cell must show. Run it with {@code
 * .ci/combinations}.
 */
@Execution(ExecutionMode.CONCURRENT)
class CombinationsIT {

  private static final int MAX_SEARCH_SECONDS = 200;
  private static final Map<String, Commands> COMMANDS = new ConcurrentHashMap<>();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path fixtures;

  static List<Cell> cells() {
    String selection = System.getProperty("combinations", "pairwise");
    return switch (selection) {
      case "pairwise" -> Cell.pairwise();
      case "sample" -> Cell.sample();
      case "all" -> Cell.all();
      default ->
          Cell.all().stream()
              .filter(cell -> Pattern.compile(selection).matcher(cell.toString()).find())
              .toList();
    };
  }

  @BeforeAll
  static void buildTheSystems() throws Exception {
    boolean images = cells().stream().anyMatch(Cell::needsImages);
    List<String> command =
        List.of(
            "bash",
            "src/test/resources/combinations/build.sh",
            fixtures.toString(),
            System.getProperty("java.home"),
            Path.of(JarLauncher.class.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString(),
            images ? "images" : "");
    Result.ofProcess(command, fixtures.resolve("correct")).assertStatus(0);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("cells")
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void givesTheRightVerdicts(Cell cell) {
    Commands commands =
        COMMANDS.computeIfAbsent(
            cell.row() + " " + cell.cluster(),
            _ -> new Commands(cell.row(), cell.cluster(), fixtures));
    for (Setup setup : Setup.values()) {
      try {
        check(cell, commands, setup);
      } catch (Exception | AssertionError e) { // Maven would name only the cell's number.
        System.out.println("FAILED " + cell + ", " + setup + ": " + e);
        throw new AssertionError(cell + ", " + setup + ": " + e.getMessage(), e);
      }
    }
    System.out.println("passed " + cell);
  }

  private static void check(Cell cell, Commands commands, Setup setup) throws Exception {
    switch (cell.column()) {
      case RUN -> checkVerdict(cell, setup, commands.run(setup));
      case HUNT -> checkVerdict(cell, setup, commands.hunt(setup));
      case CAMPAIGN -> checkVerdict(cell, setup, commands.campaign(setup));
      case COMPARE -> checkVerdict(cell, setup, commands.compare(setup));
      case JUNIT -> checkVerdict(cell, setup, commands.junit(setup));
      case SHRINK, EXPLAIN -> {
        if (setup != Setup.BROKEN) {
          commands.examine(cell.column(), setup, Map.of()).assertRefused("only an INVALID run");
        } else if (cell.column() == Column.SHRINK) {
          checkShrink(cell, commands);
        } else {
          checkExplain(cell, commands);
        }
      }
      case CONFIRM -> checkConfirm(cell, commands, setup);
    }
  }

  private static void checkVerdict(Cell cell, Setup setup, Result result) throws IOException {
    if (cell.isSupported()) {
      result.assertStatus(setup.exitCode);
    } else {
      result.assertRefused(cell.remedy().orElseThrow().advice());
    }
  }

  /** The search gets more time until it has reproduced the finding, however slow the machine is. */
  private static void checkShrink(Cell cell, Commands commands) throws Exception {
    int seconds = cell.cluster() == ClusterKind.DOCKER ? 15 : 7;
    Result result;
    do {
      result =
          commands.examine(
              Column.SHRINK, Setup.BROKEN, Map.of("time-limit", seconds + "s", "tries", "12"));
      seconds *= 3;
    } while (result.status() == 2 && seconds <= MAX_SEARCH_SECONDS);

    result.assertStatus(1);
    assertThat(result.latest().story()).isNotEmptyFile();
    assertSameBug(cell, commands.run(Setup.BROKEN).latest(), result.latest());
  }

  private static void checkExplain(Cell cell, Commands commands) throws Exception {
    Result result = commands.examine(Column.EXPLAIN, Setup.BROKEN, Map.of("time-limit", "7s"));

    result.assertStatus(1);
    JsonNode explanation = result.json();
    assertThat(explanation.get("story")).isNotEmpty();
    if (cell.row().needsRestart()) {
      assertThat(explanation.get("causes"))
          .filteredOn(cause -> cause.get("fault").asString().contains("kill"))
          .noneMatch(cause -> cause.get("conclusion").asString().equals("unnecessary"));
    }
    assertSameBug(
        cell,
        commands.run(Setup.BROKEN).latest(),
        RunDirectory.open(Path.of(explanation.get("run").asString())));
  }

  private static void assertSameBug(Cell cell, RunDirectory original, RunDirectory reduced)
      throws IOException {
    StoredFinding before = StoredFinding.read(original.path());
    StoredFinding after = StoredFinding.read(reduced.path());
    assertThat(FindingKinds.allIn(after.report().results()))
        .anyMatch(FindingKinds.allIn(before.report().results()).getFirst()::resembles);
    assertThat(after.scenario().cluster().nodeNames())
        .isSubsetOf(before.scenario().cluster().nodeNames());
    if (cell.row().needsRestart()) {
      assertThat(after.candidate().plan().steps()).as("the kill that the bug needs").hasSize(1);
    }
  }

  private static void checkConfirm(Cell cell, Commands commands, Setup setup) throws Exception {
    if (setup == Setup.UNTESTED) {
      commands
          .examine(Column.CONFIRM, setup, commands.build(Setup.CORRECT))
          .assertRefused("only an INVALID run");
      commands.examine(Column.CONFIRM, Setup.BROKEN, Map.of()).assertRefused("name the new build");
    } else if (setup == Setup.BROKEN || cell.cluster() == ClusterKind.SIMULATED) {
      commands
          .examine(Column.CONFIRM, Setup.BROKEN, commands.build(setup))
          .assertStatus(setup.exitCode);
    } else {
      checkFirstRunsOfAFix(commands);
    }
  }

  /** A confirmation takes 80 runs. In real time, stop once each build has had a conclusive one. */
  private static void checkFirstRunsOfAFix(Commands commands) throws Exception {
    Map<String, String> options = commands.build(Setup.CORRECT);
    for (int runs = 1; ; runs++) {
      options.put("runs", Integer.toString(runs));
      Result result = commands.examine(Column.CONFIRM, Setup.BROKEN, options);
      result.assertStatus(2);
      JsonNode counts = result.json();
      assertThat(counts.at("/newBuild/violations")).isEmpty();
      if (counts.at("/oldBuild/failed").asInt() > 0 && counts.at("/newBuild/passed").asInt() > 0) {
        return;
      }
      assertThat(runs).as(result.out()).isLessThan(4);
    }
  }
}

package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.cli.DocumentedProject.Ran;
import dev.faultline.harness.shrink.StoredFinding;
import dev.faultline.harness.simulation.programs.NodePrograms;
import dev.faultline.results.RunDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Finds a bug, changes the project in place, and requires the same history from a replay. {@code
 * -Dbuilds.seed} chooses other cases, and a {@code -Dbuilds.count} of 12 covers every layout.
 */
@Tag("nightly")
@Tag("deterministic")
class StoredBuildsIT {
  private static final Path SCRIPT = Path.of("src/test/resources/builds/build.sh").toAbsolutePath();
  private static final String NOTE = "Using the run's stored build";

  /** The cases of {@code build.sh}. */
  enum Layout {
    RELATIVE_PROGRAM,
    ABSOLUTE_PROGRAM,
    RELATIVE_OPTION,
    ABSOLUTE_OPTION,
    LINK_AND_LIBRARY,
    START_SCRIPT,
    INCLUDED_FILE,
    PLUGIN,
    TEST_COMMANDS,
    MODULE_AND_CLIENT,
    JARS,
    MOUNTED_DIRECTORY
  }

  /** What happens to the project besides the fix. */
  enum Change {
    NOTHING,
    SYSTEM_FILE_BROKEN,
    FILES_DELETED,
    /** As in CI, only the store and a copy of the run remain, in a checkout at another path. */
    NEXT_NIGHT
  }

  enum Command {
    SHRINK,
    EXPLAIN,
    INSPECT,
    CONFIRM
  }

  record Case(Layout layout, Change change, Command command, int seed) {}

  @TempDir Path directory;
  private Path project;

  static Stream<Case> cases() {
    Random random = new Random(Long.getLong("builds.seed", 1));
    List<Layout> layouts = new ArrayList<>(List.of(Layout.values()));
    List<Change> changes = new ArrayList<>(List.of(Change.values()));
    List<Command> commands = new ArrayList<>(List.of(Command.values()));
    Stream.of(layouts, changes, commands).forEach(list -> Collections.shuffle(list, random));
    return IntStream.range(0, Integer.getInteger("builds.count", 4))
        .mapToObj(i -> {
          Layout layout = layouts.get(i % layouts.size());
          Change change = changes.get(i % changes.size());
          // Such a system file works only in its own checkout.
          boolean cannotMove = layout == Layout.ABSOLUTE_PROGRAM && change == Change.NEXT_NIGHT;
          return new Case(
              layout,
              cannotMove ? Change.NOTHING : change,
              commands.get((i + i / commands.size()) % commands.size()),
              random.nextInt(1000));
        });
  }

  @BeforeEach
  void createTheProject() throws Exception {
    try {
      NodePrograms.require().checkContainers();
    } catch (EnvironmentException e) {
      abort(e.what());
    }
    project =
        DocumentedProject.empty(Files.createDirectory(directory.resolve("project"))).directory();
  }

  @ParameterizedTest
  @MethodSource("cases")
  void aFindingIsReplayedAfterARebuild(Case test) throws Exception {
    String options = build(test.layout, "broken");
    shell(1, "./faultline run --cluster simulated --out out --seed " + test.seed + " " + options);
    String run = "out/" + latest().getFileName();
    if (test.change == Change.NEXT_NIGHT) {
      shell(
          0,
          """
          mkdir -p ../next/out/series-state/findings
          cp faultline ../next
          mv out/.faultline-builds ../next/out
          mv %s ../next/out/series-state/findings/F-1
          """
              .formatted(run));
      project = directory.resolve("next");
      run = "out/series-state/findings/F-1";
    }
    build(test.layout, "fixed");
    switch (test.change) {
      case SYSTEM_FILE_BROKEN -> shell(0, "echo '{' >app/system.yaml");
      case FILES_DELETED -> shell(0, "find app ! -type d -delete");
      case NOTHING, NEXT_NIGHT -> {}
    }

    assertReplayed(run);

    switch (test.command) {
      case SHRINK -> {
        assertThat(shell(1, "./faultline shrink --time-limit 5s --out out " + run)).contains(NOTE);
        assertThat(latest().resolve("story.txt")).exists();
        assertReplayed("out/" + latest().getFileName());
      }
      case EXPLAIN ->
          assertThat(shell(1, "./faultline explain --no-shrink --time-limit 5s " + run))
              .contains(NOTE)
              .doesNotContain("The replay differs");
      case INSPECT ->
          assertThat(shell(0, "./faultline inspect --at 100ms " + run))
              .contains(NOTE, "the replay matches");
      case CONFIRM -> {
        build(test.layout, "fixed");
        // The replay is a derived run, so it must lead to both builds too.
        assertThat(shell(0, "./faultline confirm --out out out/latest"))
            .doesNotContain("only the new build");
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"LINK_AND_LIBRARY", "START_SCRIPT"})
  @Tag("scheduled")
  void localProcessesUseTheStoredBuildUnlessAnOptionNamesAnother(Layout layout) throws Exception {
    shell(1, "./faultline run --out out --recovery 1s " + build(layout, "broken"));
    String replay = "./faultline run --out other -f out/latest/scenario.yaml";
    assertThat(shell(1, replay)).doesNotContain(NOTE);

    build(layout, "fixed");

    assertThat(shell(1, replay)).contains(NOTE);
    assertThat(shell(0, replay + " --system app/system.yaml || [ $? = 2 ]")).doesNotContain(NOTE);
  }

  @Test
  @Tag("scheduled")
  void mergedHuntsHaveTheBuildsThatTheirWorkersStored() throws Exception {
    String options = build(Layout.RELATIVE_PROGRAM, "broken");
    shell(1, "./faultline hunt --seed 1 --runs 4 --threads 2 --shard 1/1 --out shard " + options);
    shell(1, "./faultline hunt merge shard --out out");
    shell(0, "rm -r shard");
    build(Layout.RELATIVE_PROGRAM, "fixed");

    assertReplayed(shell(0, "dirname $(ls out/2*/scenario.yaml | head -n 1)"));
  }

  @Test
  void theNightsOfACampaignShareOneStoreUntilTheirRunsAreDeleted() throws Exception {
    build(Layout.RELATIVE_PROGRAM, "broken");
    shell(
        0,
        "echo '{system: app/system.yaml, cluster: simulated, seeds: [1], matrix: {faults: [none]}}' >nightly.yaml");
    shell(1, "./faultline campaign nightly.yaml --shard 1/1 --out shard");
    shell(1, "./faultline campaign merge shard --out out");
    assertThat(shell(0, "find shard -name " + RunDirectory.BUILDS))
        .isEqualTo("shard/" + RunDirectory.BUILDS);
    shell(0, "rm -r shard");
    build(Layout.RELATIVE_PROGRAM, "fixed");
    assertThat(
            shell(
                1, "./faultline run --out other -f $(ls out/2*/runs/2*/scenario.yaml | head -n 1)"))
        .contains(NOTE, "The replay matches");

    shell(
        0,
        "rm -rf out/2* out/series-state; ./faultline campaign nightly.yaml --out out || [ $? = 2 ]");

    assertThat(project.resolve("out").resolve(RunDirectory.BUILDS).toFile().list())
        .containsExactly("lock");
  }

  @Test
  void aFindingHasBothBuildsWhileItsOwnIsStored() throws Exception {
    shell(
        1,
        "./faultline run --cluster simulated --out out "
            + build(Layout.RELATIVE_PROGRAM, "broken"));
    assertThat(StoredFinding.read(latest()).isBuildAvailable()).isTrue();
    build(Layout.RELATIVE_PROGRAM, "fixed");

    StoredFinding finding = StoredFinding.read(latest());

    assertThat(finding.isBuildAvailable()).isTrue();
    assertThat(finding.scenario().restoredBuild()).isPresent();
    assertThat(finding.withPresentBuild().scenario().system().file())
        .contains(project.resolve("app/system.yaml"));
    shell(0, "rm -r out/" + RunDirectory.BUILDS);
    assertThat(StoredFinding.read(latest()).isBuildAvailable()).isFalse();
    shell(0, "rm app/system.yaml");
    assertThat(StoredFinding.read(latest()).isBuildAvailable()).isFalse();
  }

  @Test
  void aFileWithASecretIsTakenFromTheProject() throws Exception {
    String options = build(Layout.PLUGIN, "broken");
    String secret = "echo 'environment: {DB_PASSWORD: k3Jx9QmZp2Lw}' >>app/system.yaml";
    shell(
        0,
        secret
            + "; echo k3Jx9QmZp2Lw >version; '%s/bin/jar' -c -f app/lib/plugin.jar version; cp app/lib/plugin.jar ."
                .formatted(System.getProperty("java.home")));

    assertThat(shell(1, "./faultline run --cluster simulated --out out " + options))
        .contains("lacks the files with a secret: plugin.jar, system.yaml");

    shell(1, "grep -r k3Jx9QmZp2Lw out");
    build(Layout.PLUGIN, "fixed");
    shell(0, secret + "; cp plugin.jar app/lib");
    assertReplayed("out/" + latest().getFileName());
  }

  private void assertReplayed(String run) throws Exception {
    assertThat(shell(1, "./faultline run --out out -f " + run + "/scenario.yaml"))
        .containsOnlyOnce(NOTE)
        .contains("The replay matches")
        .doesNotContain("was recorded with a different", "changed since the start");
    assertThat(latest().resolve("history.ndjson"))
        .hasSameBinaryContentAs(project.resolve(run).resolve("history.ndjson"));
    assertThat(latest().resolve("scenario.yaml")).content().contains(project + "/app/system.yaml");
    shell(1, "grep faultline-restored out/latest/*.yaml out/latest/*.txt out/latest/*.json");
  }

  private Path latest() throws Exception {
    return project.resolve("out/latest").toRealPath();
  }

  private String build(Layout layout, String version) throws Exception {
    return shell(
        0,
        "sh '%s' %s %s '%s' 2>/dev/null"
            .formatted(SCRIPT, layout, version, System.getProperty("java.home")));
  }

  /** Returns the output without line breaks. */
  private String shell(int status, String script) throws Exception {
    Ran ran =
        new DocumentedProject(List.of(), List.of(), project)
            .follow(
                "export FAULTLINE_IMAGE_ARCHIVES=\"$(ls \"$PWD\"/*.tar 2>/dev/null)\"\n" + script);
    assertThat(ran.status()).as("%s%n%s", script, ran.said()).isEqualTo(status);
    return ran.said().replaceAll("\\s+", " ").strip();
  }
}

package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.cli.DocumentedProject.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files that {@code faultline init} writes work unchanged. The tutorial covers HTTP. */
@Tag("nightly")
class InitIT {

  @TempDir Path project;

  @ParameterizedTest
  @ValueSource(strings = {"java", "sql"})
  void generatedSystemIsValid(String api) throws Exception {
    assumeTrue(api.equals("java") || Files.isDirectory(Path.of("/usr/lib/postgresql")));
    // As root, PostgreSQL runs under another user, who must be able to reach its data directory.
    Files.setPosixFilePermissions(project, PosixFilePermissions.fromString("rwxr-xr-x"));

    DocumentedProject runner = DocumentedProject.empty(project);
    assertThat(runner.follow("./faultline init " + api).status()).isZero();

    Ran ran = runner.followUntilDecided("./faultline run --system chaos/system.yaml --seed 1");

    GalleryIT.assumeLibraries(ran.said());
    assertThat(ran.status()).as(ran.said()).isZero();
  }

  /** Runs the steps of {@code docs/ci/github-sharded.yml} through the action's script. */
  @Test
  void gitHubActionPublishesResultsAndFailsOnTheVerdict() throws Exception {
    Path script = Path.of("../.github/actions/faultline/run.sh").toAbsolutePath();
    Files.writeString(
        project.resolve("bug.yaml"),
        "{cluster: simulated, deviation: half-quorum, duration: 5s, seeds: [1, 2]}");
    DocumentedProject runner = DocumentedProject.empty(project);
    String step =
        "GITHUB_OUTPUT=output GITHUB_STEP_SUMMARY=summary COMMAND='%s' OUT=%s FAIL_ON_VERDICT=%s bash '"
            + script
            + "' ./faultline\n";

    for (int shard : List.of(1, 2)) {
      String command = "campaign bug.yaml\n--shard " + shard + "/2";
      Ran ran = runner.follow(step.formatted(command, "out", false));
      assertThat(ran.status()).as(ran.said()).isZero();
      // As upload-artifact and download-artifact do.
      runner.follow("mkdir -p shards; cp -rL out/latest shards/shard-" + shard);
    }
    Ran merge = runner.follow(step.formatted("campaign merge shards/*", "merged", true));

    assertThat(merge.status()).as(merge.said()).isEqualTo(1);
    String results = Files.readAllLines(project.resolve("output")).getLast();
    assertThat(Path.of(results.substring("results=".length()), "junit.xml"))
        .content()
        .contains("<failure");
    assertThat(project.resolve("summary")).content().contains("INVALID");
    assertThat(runner.follow(step.formatted("campaign missing.yaml", "merged", false)).status())
        .isEqualTo(254);
  }
}

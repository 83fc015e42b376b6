package dev.faultline.results.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.results.FinishedRun;
import dev.faultline.results.Runs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunOutcomeTest {

  /** A run that takes place in a JVM of its own may name its directory in full. */
  @Test
  void aRunIsFoundFromItsCampaignHoweverTheTwoAreNamed(@TempDir Path files) {
    Path campaign = Path.of("results", "campaigns", "night");
    Path run = campaign.resolve("runs").resolve("one");
    for (Path from : List.of(campaign, campaign.toAbsolutePath(), Path.of(".").resolve(campaign))) {
      for (Path to : List.of(run, run.toAbsolutePath())) {
        assertThat(RunOutcome.of(finished(files, to), "raft", from, null).directory())
            .isEqualTo("runs/one");
      }
    }
  }

  private static FinishedRun finished(Path files, Path directory) {
    return new FinishedRun(
        Runs.summary("VALID", null, 0), Runs.history(files, ""), List.of(), directory);
  }
}

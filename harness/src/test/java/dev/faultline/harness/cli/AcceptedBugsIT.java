package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.FileTree;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that accepting one bug of a C store hides no other. */
@Tag("nightly")
@Tag("deterministic")
class AcceptedBugsIT extends NightlyStoreFixture {
  @Test
  void anAcceptedBugHidesNeitherAnotherNorAWorseOne() throws Exception {
    assertThat(night("-DSKIPKEY=3", 1, 1)).contains("new F-b1d2d202 Lost or stale data after kill");
    assertThat(offeredRun().resolve("scenario.yaml"))
        .content()
        .containsPattern("without:.*power-loss");
    Files.writeString(directory.resolve("accepted.yaml"), "F-b1d2d202: known");

    assertThat(night("-DSKIPKEY=3 -DNOSYNC", 2, 1))
        .contains("new F-4e724c83 Lost or stale data after power-loss");
    assertThat(night("-DSKIPKEY=3 -g", 3, 0)).contains("not seen F-4e724c83");
    // The configuration of the kept run is gone.
    Path file = directory.resolve("nightly.yaml");
    Files.writeString(file, Files.readString(file) + "workload: write-once\n");
    assertThat(night("-DWIPE", 4, 1)).contains("worse F-b1d2d202", "violations rose");
    assertThat(
            FileTree.names(
                directory.resolve("results/campaigns/series-state/findings/campaign-nightly")))
        .as("the accepted build, and the one that the second identifier accepts")
        .filteredOn(name -> name.startsWith("F-b1d2d202"))
        .hasSize(2);
  }

  /** With few lost writes, a replay may show only a compare-and-set that is wrongly refused. */
  @Test
  void aBugThatNeedsNoFaultIsNotTakenForAnAcceptedOne() throws Exception {
    night("-DSKIPKEY=3", 1, 1);
    Files.writeString(directory.resolve("accepted.yaml"), "F-b1d2d202: known");

    assertThat(night("-DFORGET=40", 2, 1))
        .contains("F-04365b0f Lost or stale data", "not seen F-b1d2d202")
        .doesNotContain("# Compare-and-set", "only in replays");
  }

  @Test
  void anAcceptedBugThatNeedsNoFaultHidesNoneThatNeedsAKill() throws Exception {
    Files.writeString(directory.resolve("accepted.yaml"), "F-04365b0f: known");
    assertThat(night("-DSKIPKEY=3", 1, 1)).as("without a state").contains("new F-b1d2d202");

    assertThat(night("-DFORGET=40", 2, 0)).contains("not seen F-b1d2d202");
    assertThat(night("-DFORGET=40 -DSKIPKEY=3", 3, 1)).contains("known F-b1d2d202");
  }

  /** Only the retests are long enough to reach the second bug. */
  @Test
  void anotherBugThatFailsARetestIsNotTakenForTheAcceptedOne() throws Exception {
    assertThat(night("-DNOSYNC", 1, 1)).contains("new F-4e724c83");
    Files.writeString(directory.resolve("accepted.yaml"), "F-4e724c83: known");
    compile("-DFORGET=300");

    assertThat(faultline(1, "campaign nightly.yaml --seed=2 --runs=9"))
        .contains("18 runs passed", "F-04365b0f Lost or stale data", "not seen F-4e724c83");
  }
}

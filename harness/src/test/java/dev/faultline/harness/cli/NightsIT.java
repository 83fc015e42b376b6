package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks how nights name and keep the findings of a C store, and confirm their fixes. */
@Tag("nightly")
@Tag("deterministic")
class NightsIT extends NightlyStoreFixture {
  private static final String RUN = "run --system=kv.yaml --cluster=simulated --seed=1 ";

  @Test
  void aBugThatNeedsNoFaultHasOneIdentifier() throws Exception {
    compile("-DFORGET=40");

    assertThat(faultline(1, "hunt --system=kv.yaml --until-found --seed=1"))
        .contains("F-04365b0f: # Lost or stale data report");
    assertThat(faultline(1, "campaign pause.yaml --seed=1"))
        .contains("F-04365b0f: # Lost or stale data report");
  }

  /** The store exits when its disk is full, so that fault restarts it too. */
  @Test
  void aFaultThatOnlyCausesARestartIsNoNeed() throws Exception {
    compile("-DWIPE");

    assertThat(faultline(1, "campaign full.yaml --seed=1"))
        .contains("1 new finding", "F-b1d2d202 Lost or stale data after kill");
  }

  /** After a crash at a write, the record that recovery drops was not acknowledged. */
  @Test
  void aBugInEveryRestartHasOneIdentifier() throws Exception {
    compile("-DDROPTAIL");

    assertThat(faultline(1, "hunt --system=kv.yaml --seed=1 --runs=12"))
        .contains("1 new finding", "F-b1d2d202 Lost or stale data after kill");
    // The store is always busy with a sync, so that holds for a kill at any time too.
    assertThat(faultline(1, "campaign busy.yaml --seed=1"))
        .contains("1 new finding", "F-b1d2d202 Lost or stale data after kill");
  }

  /** The store loses what it has acknowledged on a full disk, and exits a little later. */
  @Test
  void theRestartAfterADiskErrorIsNoNeed() throws Exception {
    compile("-DFULL=3");

    assertThat(faultline(1, "campaign full.yaml --seed=1"))
        .contains("1 new finding", "F-28e4e8e0 Lost or stale data after io-error");
  }

  @Test
  void aKilledNightKeepsItsFindingAlthoughItsConfigurationIsRemoved() throws Exception {
    compile("-DWIPE");
    Process killed = start(command("campaign nightly.yaml --seed=1 --runs=1000"));
    try {
      await()
          .atMost(Duration.ofMinutes(3))
          .until(() ->
              Files.exists(
                  directory.resolve("results/campaigns/series-state/campaign-nightly.json")));
    } finally {
      killed.destroyForcibly().waitFor();
    }
    Path file = directory.resolve("nightly.yaml");
    Files.writeString(file, Files.readString(file).replaceFirst("faults: .*", "faults: [pause]"));

    assertThat(faultline(0, "campaign nightly.yaml --seed=2 --runs=1"))
        .contains("not seen F-b1d2d202", "its configuration did not run");
    assertThat(directory.resolve("results/campaigns/latest/junit.xml"))
        .content()
        .contains("F-b1d2d202");
  }

  @Test
  void aSlowerBuildIsNoFixAndPassesAddUp() throws Exception {
    compile("-DFORGET=60");
    faultline(1, RUN + "--faults=none --duration=3s --rate=200");
    Path run = directory.resolve("results/runs/latest").toRealPath();

    compile("-DFORGET=60 -DSLOW=150");
    assertThat(faultline(1, "confirm " + run)).contains("Not fixed");

    compile("");
    assertThat(faultline(2, "confirm --runs=4 " + run)).contains("the next command continues");
    assertThat(faultline(2, "confirm --runs=1 " + run))
        .contains("continuing after")
        .containsPattern("old build \\d of 5 runs");
  }

  @Test
  void aNightSaysWhenItCannotKeepTheBuildOfAFinding() throws Exception {
    compile("-DWIPE");
    Path system = directory.resolve("kv.yaml");
    Files.writeString(
        system, Files.readString(system) + "environment: {DB_PASSWORD: k3Jx9QmZp2Lw}\n");

    assertThat(faultline(1, "campaign nightly.yaml --seed=1 --runs=1"))
        .contains("F-b1d2d202: the stored build lacks the files with a secret: kv.yaml");
  }

  /** An earlier release printed this identifier for a lost write of the workload 'register'. */
  @Test
  void theIdentifierOfASymptomAcceptsItsHarmInAnyWorkload() throws Exception {
    compile("-DWIPE");
    Files.writeString(directory.resolve("accepted.yaml"), "F-7e483bf2: known");

    assertThat(faultline(0, "campaign nightly.yaml --seed=1 --runs=1 --workload=write-once"))
        .contains("F-7e483bf2 is now F-b1d2d202");
  }
}

package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rebuilds a C store in place from night to night. Each of its {@code -D} flags adds a bug. */
@Tag("nightly")
@Tag("deterministic")
class NightsIT {
  private static final String RUN = "run --system=kv.yaml --cluster=simulated --seed=1 ";

  @TempDir Path directory;

  @BeforeEach
  void copyTheStore() throws IOException {
    assumeTrue(
        System.getProperty("os.name").equals("Linux")
            && System.getProperty("os.arch").equals("amd64"),
        "the simulator requires Linux on x86-64");
    for (String name : List.of("kv.c", "kv.yaml", "nightly.yaml", "pause.yaml", "full.yaml")) {
      Files.copy(Path.of("src/test/resources/nights", name), directory.resolve(name));
    }
  }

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
    assertThat(night("-DWIPE", 4, 1)).contains("worse F-b1d2d202", "violations rose");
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

  private String night(String flags, int seed, int status) throws Exception {
    compile(flags);
    return faultline(status, "campaign nightly.yaml --seed=" + seed);
  }

  private Path offeredRun() throws IOException {
    return directory.resolve(
        Files.readString(directory.resolve("output"))
            .replaceFirst("(?s).* explain (\\S+).*", "$1"));
  }

  private void compile(String flags) throws Exception {
    assertThat(start(List.of(("cc -w -O1 -pthread -o kv kv.c " + flags).split(" "))).waitFor())
        .isZero();
  }

  /** Returns the output, with single blanks between its words. */
  private String faultline(int status, String words) throws Exception {
    int actual = start(command(words)).waitFor();
    String output = Files.readString(directory.resolve("output"));
    assertThat(actual).as("%s", output).isEqualTo(status);
    return output.replaceAll("\\s+", " ");
  }

  private static List<String> command(String words) {
    List<String> command = new ArrayList<>(HarnessProcess.JVM);
    command.addAll(List.of(words.split(" ")));
    return command;
  }

  private Process start(List<String> command) throws IOException {
    return new ProcessBuilder(command)
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("output").toFile())
        .start();
  }
}

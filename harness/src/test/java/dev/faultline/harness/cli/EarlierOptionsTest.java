package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.StoredData;
import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.harness.hunt.HuntFile;
import dev.faultline.harness.hunt.RegressionFile;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.results.series.Reproducer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files may have the options of earlier releases, but commands and new files do not. */
class EarlierOptionsTest {
  private static final String OLD =
      "--for 1s --bookmarks no --sleepers 5 --with coups,silence --without flicker,tie --seed 7";
  private static final String NEW =
      "--fault-duration 1s --progress-requests no --stalled-holders 5"
          + " --with leader-churn,idle-clients --without power-loss,split-votes --seed 7";

  @TempDir Path directory;

  private Path scenarioFile(String options) throws IOException {
    return Files.writeString(
        directory.resolve("scenario.yaml"), options.replaceAll("--(\\S+) (\\S+) ?", "$1: '$2'\n"));
  }

  @Test
  void aScenarioFileWithFormerNamesIsWrittenWithCurrentOnes() throws IOException {
    Scenario old = Scenario.resolve(GivenOptions.read(scenarioFile(OLD)));

    assertThat(old).isEqualTo(Scenario.resolve(GivenOptions.read(scenarioFile(NEW))));
    assertThat(old.toYaml())
        .contains("\nfault-duration: 1s\n", "\nwith: [leader-churn, idle-clients]\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "run --for 1s",
        "run --sleepers 5",
        "run --cluster simulated --without flicker",
        "run --cluster simulated --emulation v2",
        "run --cluster simulated --disk-model v1",
        "hunt --for 1s",
        "campaign nightly --seeds 1"
      })
  void theCommandLineRejectsFormerNames(String line) {
    assertThat(run(line.split(" ")).status()).isEqualTo(254);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--emulation v1", "--disk-model all --emulation v2", "--disk-model v1"})
  void aScenarioOfAnEarlierSimulationNamesItsRelease(String options) throws IOException {
    Ran ran = run("run", "-f", scenarioFile("--cluster simulated " + options).toString());

    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).contains("5b402ca7f");
  }

  @Test
  void aStoredRunOfTheFirstSimulationNamesItsRelease() throws Exception {
    Path stored = StoredData.unpack("2/run-election", directory).resolve("run-election");

    assertThat(run("run", "-f", stored + "/scenario.yaml").err()).contains("5b402ca7f");
    assertThat(run("inspect", stored.toString(), "--at", "1s").err()).contains("5b402ca7f");
  }

  @Test
  void aRegressionIsTheSameRunInBothSpellings() throws IOException {
    RegressionFile file = new RegressionFile(directory.resolve("regressions.txt"));
    Files.writeString(
        file.path(),
        "./faultline run %s --disk-model v1 --emulation v2\n./faultline run %s\n"
            .formatted(OLD, NEW));

    assertThat(file.read().getFirst()).isEqualTo(file.read().getLast());
  }

  /** The suffix is the CRC-32 of the system and the options as earlier releases named them. */
  @Test
  void aConfigurationKeepsTheKeyOfItsSeries() {
    assertThat(
            Reproducer.configurationKey(
                "kill.fault-duration-1s",
                "raft",
                Map.of("fault-duration", "1s", "without", "power-loss")))
        .isEqualTo("kill.for-1s-ba4c40b9");
  }

  @Test
  @Tag("nightly")
  void aHuntStoresCurrentNamesAndReadsFormerOnes() throws IOException {
    Ran ran =
        run(
            "hunt",
            "--runs=1",
            "--duration=1s",
            "--rate=20",
            "--nodes=3",
            "--fault-duration=100ms",
            "--without=power-loss",
            "--seed=1",
            "--out=" + directory,
            "--regressions=" + directory.resolve("none.txt"));
    Path file = directory.resolve("hunt.json");
    String current = Files.readString(file);
    var options = HuntFile.read(directory).options();

    assertThat(current)
        .as(ran.err())
        .containsPattern("\"fault-duration\" ?: ?\"100ms\"")
        .containsPattern("\"without\" ?: ?\"power-loss\"");
    Files.writeString(
        file,
        current.replace("\"fault-duration\"", "\"for\"").replace("\"power-loss\"", "\"flicker\""));
    assertThat(HuntFile.read(directory).options()).isEqualTo(options);
  }
}

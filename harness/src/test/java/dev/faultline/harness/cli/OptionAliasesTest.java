package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.harness.hunt.RegressionFile;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class OptionAliasesTest {

  private static final String OLD =
      "--for 1s --bookmarks no --sleepers 5 --with coups,silence --without flicker,tie --seed 7";
  private static final String NEW =
      "--fault-duration 1s --progress-requests no --stalled-holders 5"
          + " --with leader-churn,idle-clients --without power-loss,split-votes --seed 7";

  @TempDir Path directory;

  private static CommandLine parse(String line) {
    return Main.commandLine().parseArgs(line.split(" ")).subcommand().commandSpec().commandLine();
  }

  private static GivenOptions given(String line) {
    return GivenOptions.ofOptions(ScenarioOptions.commandLine(parse(line).getCommandSpec()));
  }

  @Test
  void oldAndNewNamesGiveTheSameScenarioOnTheCommandLineAndInFiles() throws IOException {
    Scenario scenario = Scenario.resolve(given("run " + NEW));

    assertThat(Scenario.resolve(given("run " + OLD))).isEqualTo(scenario);
    for (String options : List.of(OLD, NEW)) {
      Path file = directory.resolve("scenario.yaml");
      Files.writeString(file, options.replaceAll("--(\\S+) (\\S+) ?", "$1: '$2'\n"));
      assertThat(Scenario.resolve(GivenOptions.read(file))).isEqualTo(scenario);
    }
    assertThat(scenario.toYaml()).contains("\nfor: 1s\n", "\nwith: [coups, silence]\n");
  }

  @Test
  void printedCommandsUseTheNewNames() {
    var old = ScenarioOptions.commandLine(parse("run " + OLD).getCommandSpec());

    String command = ScenarioOptions.reproduceCommands(old, null, Map.of()).getFirst();

    assertThat(command).contains(NEW.split(" "));
  }

  @Test
  void forIsTheTimeLimitWhereThereIsOne() {
    HuntCommand hunt = parse("hunt --for 2m --fault-duration 1s --beside etcd").getCommand();
    ShrinkCommand shrink = parse("shrink latest --for 3m").getCommand();
    CampaignCommand campaign = parse("campaign nightly --for 4m").getCommand();

    assertThat(List.of(hunt.timeLimit, hunt.baseline, shrink.timeLimit, campaign.timeLimit))
        .containsExactly("2m", "etcd", "3m", "4m");
    assertThat(given("hunt --for 2m").options()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "campaign, --runs, --seeds, 7",
    "campaign, --threads, --at-once, 3",
    "check, --check-time, --timeout, 5s"
  })
  void aliasSetsTheOptionButIsNotInTheHelp(
      String command, String option, String alias, String value) {
    for (String name : List.of(option, alias)) {
      CommandLine parsed = parse(String.join(" ", command, "file", name, value));
      Object actual = parsed.getCommandSpec().findOption(option).getValue();

      assertThat(actual).hasToString(value);
    }
    assertThat(run(command, "--help-all").out()).contains(option).doesNotContain(alias);
  }

  @Test
  void timeoutOfARunIsNotItsCheckTime() {
    var options = ScenarioOptions.commandLine(parse("run --timeout 5s").getCommandSpec());

    assertThat(options.keySet()).extracting(key -> key.word()).containsExactly("timeout");
  }

  @Test
  void anOptionAndItsAliasCannotBothBeGiven() {
    Ran ran = run("run", "--for", "1s", "--fault-duration", "2s");

    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).contains("--fault-duration", "only once");
  }

  @Test
  void regressionFileTreatsBothSpellingsAsOneRun() throws IOException {
    RegressionFile file = new RegressionFile(directory.resolve("regressions.txt"));
    Files.writeString(file.path(), "./faultline run " + OLD + "\n./faultline run " + NEW + "\n");

    assertThat(file.read().getFirst()).isEqualTo(file.read().getLast());
  }

  @Test
  @Tag("nightly")
  void huntStoresTheOriginalNames() throws IOException {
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

    assertThat(Files.readString(directory.resolve("hunt.json")))
        .as(ran.err())
        .containsPattern("\"for\" ?: ?\"100ms\"")
        .containsPattern("\"without\" ?: ?\"flicker\"");
  }

  @Test
  void listDescribesSimulatorFaults() {
    assertThat(run("list", "simulator-faults").out())
        .containsPattern("leader-churn +Isolate")
        .doesNotContain("coups");
  }
}

package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioSource;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

class ScenarioOptionsTest {

  @Test
  void theReproduceCommandRepeatsTheOptions() {
    assertThat(again(null, "--faults", "kill, pause", "--seed", "7"))
        .containsExactly("./faultline run --faults 'kill, pause' --seed 0x2a");
    assertThat(again(null, "--tls")).isEqualTo(again(null, "--tls", "true"));
  }

  @Test
  void aScenarioFileOfTheCheckoutIsNamedFromThere() {
    Path file = Path.of("scenarios/nightly.yaml");

    assertThat(again(file.toAbsolutePath(), "--nodes", "3"))
        .isEqualTo(again(file, "--nodes", "3"))
        .containsExactly("./faultline run -f scenarios/nightly.yaml --nodes 3 --seed 0x2a");
  }

  @Test
  void aFileThatIsOnlyHereIsNotRepeatedFrom() {
    assertThat(again(Path.of("/tmp/mine.yaml"))).isEmpty();
    assertThat(again(Path.of("../mine.yaml"))).isEmpty();
    assertThat(again(Path.of("results/runs/latest/scenario.yaml"))).isEmpty();
    assertThat(again(null, "--plan", "results/runs/latest/plan.json")).isEmpty();
  }

  @Test
  void anOptionIsGivenOnce() {
    assertThatExceptionOfType(ParameterException.class)
        .isThrownBy(() -> again(null, "--nodes", "3", "--seed", "7", "--nodes", "5"))
        .withMessage("option '--nodes' (N) should be specified only once");
  }

  private static List<String> again(@Nullable Path file, String... options) {
    CommandSpec command = CommandSpec.create().name("run");
    ScenarioOptions.addTo(command, List.of());
    var _ = new CommandLine(command).parseArgs(options);
    return new ScenarioSource(ScenarioOptions.commandLine(command), file)
        .reproduceCommands(Map.of(Scenario.SEED, "0x2a"));
  }
}

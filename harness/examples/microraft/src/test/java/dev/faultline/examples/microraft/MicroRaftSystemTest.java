package dev.faultline.examples.microraft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.HistoryLines;
import dev.faultline.harness.Seed;
import dev.faultline.harness.hunt.Hunt;
import dev.faultline.harness.hunt.HuntedRun;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MicroRaftSystemTest {

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(strings = {"register", "append", "wr"})
  void aShortHuntFindsNothing(String workload) throws Exception {
    List<HuntedRun> runs = hunt(workload, 5);
    assertThat(runs)
        .allSatisfy(run -> assertThat(run.run().foundNothing()).as(run.summary()).isTrue());
  }

  /** Another JVM has other identity hash codes, and other orders of {@code Set.of}. */
  @Tag("nightly")
  @Test
  void aSeedGivesTheSameHistoryInAnotherJvm() throws Exception {
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    String there = new String(other.getInputStream().readAllBytes(), UTF_8);
    assertThat(there).isEqualTo(histories()).contains("read", "write", "cas");
  }

  /** Prints the histories of some runs. */
  static final class Main {
    private Main() {}

    public static void main(String[] arguments) throws Exception {
      System.out.writeBytes(histories().getBytes(UTF_8));
      System.out.flush();
    }
  }

  @Test
  void isRefusedInAClusterOfProcesses() {
    assertThatThrownBy(() ->
            RunSetup.of(
                Scenario.resolve(
                    GivenOptions.ofOptions(
                        Map.of(
                            ClusterSettings.SYSTEM, "microraft",
                            ClusterSettings.CLUSTER, "process")))))
        .hasMessage("cluster: microraft runs only in simulation; use --cluster simulated");
  }

  private static String histories() throws Exception {
    StringBuilder lines = new StringBuilder();
    for (HuntedRun run : hunt("register", 3)) {
      History history = run.run().history();
      for (int i = 0; i < history.size(); i++) {
        HistoryLines.append(lines, i, history.event(i));
      }
    }
    return lines.toString();
  }

  private static List<HuntedRun> hunt(String workload, int runs) throws Exception {
    List<HuntedRun> made = new ArrayList<>();
    ScenarioKey<?> ofWorkload =
        Scenario.keys().stream()
            .filter(key -> key.word().equals("workload"))
            .findFirst()
            .orElseThrow();
    new Hunt(
            GivenOptions.ofOptions(
                Map.of(ClusterSettings.SYSTEM, "microraft", ofWorkload, workload)),
            new Seed(1),
            new Hunt.Limits(Duration.ofMinutes(5), runs, false),
            made::add)
        .run(1);
    return made;
  }
}

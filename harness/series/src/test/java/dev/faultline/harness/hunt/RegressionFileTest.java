package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.UserError;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.scenario.ScenarioKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegressionFileTest {

  @TempDir Path directory;
  private RegressionFile file;

  @BeforeEach
  void name() {
    file = new RegressionFile(directory.resolve("regressions.txt"));
  }

  private static SequencedMap<ScenarioKey<?>, String> options(String seed) {
    SequencedMap<ScenarioKey<?>, String> options = new LinkedHashMap<>();
    options.put(ClusterSettings.ARGUMENTS, "--max-inflight 1 --name 'it''s'");
    options.put(Scenario.SEED, seed);
    return options;
  }

  @Test
  void aRunIsAddedOnlyOnce() throws Exception {
    assertThat(file.read()).isEmpty();
    file.add(options("1"), "", "k1 was lost\nand more");
    file.add(options("2"), "", "it's # strange");
    file.add(options("1"), "", "again");
    assertThat(file.read()).containsExactly(options("1"), options("2"));
    assertThat(Files.readString(file.path())).contains("# k1 was lost\n").doesNotContain("more");
  }

  @Test
  void theBuildIsKeptInTheComment() throws Exception {
    file.add(options("1"), "00c0ffee", "lost");
    file.add(options("2"), "", "lost");
    assertThat(file.entries())
        .containsExactly(
            new RegressionFile.Entry(options("1"), "00c0ffee", "", true),
            new RegressionFile.Entry(options("2"), "", "", true));
  }

  @Test
  void peopleMayEditIt() throws Exception {
    Files.writeString(
        file.path(),
        "\n# why\n  ./faultline run --seed '7' --nodes  3 # a note\n./faultline run --seed 8");
    file.add(options("9"), "", "new");
    assertThat(file.read())
        .containsExactly(
            new LinkedHashMap<>(Map.of(Scenario.SEED, "7", ClusterSettings.NODES, "3")),
            new LinkedHashMap<>(Map.of(Scenario.SEED, "8")),
            options("9"));
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '"',
      value = {
        "rm -rf x, each line must start with",
        "./faultline run --sed 1, unknown option --sed",
        "./faultline run seed 1, unknown option seed",
        "./faultline run --seed, --seed has no value",
        "./faultline run --nodes 3, --seed is missing",
        "./faultline run --seed '1, a closing quote is missing"
      })
  void aLineThatIsNoRunIsNamed(String line, String complaint) throws Exception {
    Files.writeString(file.path(), "# first\n" + line + "\n");
    assertThatThrownBy(file::read)
        .isInstanceOf(UserError.class)
        .hasMessageContaining("regressions.txt:2")
        .hasMessageContaining(complaint);
  }
}

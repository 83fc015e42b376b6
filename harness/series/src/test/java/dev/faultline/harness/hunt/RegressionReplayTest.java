package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.ScenarioKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegressionReplayTest {

  @ParameterizedTest
  @CsvSource({
    "'',                   fixed=yes,  fixed=yes",
    "fixed=no --cache=1,   fixed=yes,  fixed=yes --cache=1",
    "--cache=1,            --cache=2,  --cache=2",
    "fixed=yes --cache=1,  fixed=yes,  fixed=yes --cache=1",
    "fixed=no --cache=1,   '',         fixed=no --cache=1"
  })
  void aReplayHasTheHuntsArgumentsAndTheRecordedVariants(
      String recorded, String ofHunt, String replayed, @TempDir Path directory) throws IOException {
    Path system =
        Files.writeString(
            directory.resolve("store.yaml"),
            """
            name: store
            program: sh
            peers: direct
            options: {fixed: no}
            variants: {--cache: [default, 1]}
            """);
    Map<ScenarioKey<?>, String> options = new LinkedHashMap<>();
    options.put(ClusterSettings.SYSTEM, system.toString());
    options.put(ClusterSettings.ARGUMENTS, recorded);

    RegressionReplay.setArguments(options, words(recorded), words(ofHunt));

    assertThat(options).containsEntry(ClusterSettings.ARGUMENTS, replayed);
  }

  private static List<String> words(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(" "));
  }
}

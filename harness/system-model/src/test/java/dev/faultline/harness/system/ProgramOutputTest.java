package dev.faultline.harness.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.assertions.Assertion;
import dev.faultline.checkers.assertions.AssertionReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramOutputTest {

  @Test
  void programsThatTruncateTheirFileLoseNoAssertion(@TempDir Path directory) throws IOException {
    ProgramOutput output = new ProgramOutput(directory);
    for (int i = 1; i <= 11; i++) {
      output.rotate();
      Map<String, String> node = ProgramOutput.nodeEnvironment(directory.toString());
      fail(node.get(ProgramOutput.ASSERTIONS_VARIABLE), "node " + i);
      fail(node.get("ANTITHESIS_OUTPUT_DIR") + "/sdk.jsonl", "fallback " + i);
      fail(
          ProgramOutput.commandEnvironment(directory.toString(), i)
              .get(ProgramOutput.ASSERTIONS_VARIABLE),
          "command " + i);
    }
    assertThat(new AssertionReader().readRemaining(Map.of("n1", output.assertions())))
        .extracting(Assertion::message)
        .hasSize(33)
        .containsSubsequence("node 1", "node 2", "node 10", "node 11");
  }

  @Test
  void aSimulatedNodeCanOptOutOfTheOutputDirectory() {
    Launch launch = Launch.of(List.of("server"));
    Map<String, String> variables = ProgramOutput.nodeEnvironment("/out");
    assertThat(ProgramOutput.addToSimulated(launch, variables).environment())
        .containsEntry("ANTITHESIS_OUTPUT_DIR", "/out");
    Launch optedOut = launch.with(Map.of("ANTITHESIS_OUTPUT_DIR", ""));
    assertThat(ProgramOutput.addToSimulated(optedOut, variables).environment())
        .containsOnlyKeys(ProgramOutput.ASSERTIONS_VARIABLE);
  }

  private static void fail(@Nullable String file, String message) throws IOException {
    Files.writeString(
        Path.of(Objects.requireNonNull(file)),
        "{\"antithesis_assert\":{\"assert_type\":\"unreachable\",\"message\":\"%s\"}}\n"
            .formatted(message));
  }
}

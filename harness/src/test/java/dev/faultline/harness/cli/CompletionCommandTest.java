package dev.faultline.harness.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loads the completion script into real shells. */
class CompletionCommandTest {

  @TempDir Path home;

  @Test
  void bashCompletesCommandsAndOptions() throws Exception {
    assertThat(completeInBash("hun")).containsExactly("hunt");
    assertThat(completeInBash("run --fault-d")).containsExactly("--fault-duration");
    assertThat(completeInBash("hunt --ti")).contains("--time-limit");
  }

  @Tag("nightly")
  @Test
  void zshRegistersTheCompletion() throws Exception {
    assertThat(run("zsh", "print $_comps[faultline]")).contains("_complete_faultline");
  }

  private String[] completeInBash(String typed) throws Exception {
    String script =
        """
        COMP_LINE='faultline %s'; COMP_WORDS=($COMP_LINE); COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
        _complete_faultline 2>/dev/null; echo "${COMPREPLY[@]}"
        """
            .formatted(typed);
    return run("bash", script).strip().split(" ");
  }

  private String run(String shell, String commands) throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin", shell)), shell + " is not installed");
    Path script = home.resolve("completion");
    Files.writeString(script, CommandLineFixture.run("completion", shell).out() + commands);
    var builder = new ProcessBuilder(shell, script.toString()).redirectErrorStream(true);
    builder.environment().put("HOME", home.toString());
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}

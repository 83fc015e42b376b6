package dev.faultline.results.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShellCommandTest {

  @Test
  void quotesWhatAShellWouldChange() {
    assertThat(ShellCommand.of(List.of("analyze", "results/a-1.yaml", "my runs/it's", "", "a$b")))
        .isEqualTo("./faultline analyze results/a-1.yaml 'my runs/it'\\''s' '' 'a$b'");
  }

  @Test
  void namesWhatLiesBelowTheWorkingDirectoryFromThere() {
    Path here = Path.of("").toAbsolutePath();

    assertThat(ShellCommand.portablePath(here.resolve("results/runs/a")))
        .isEqualTo("results/runs/a");
    assertThat(ShellCommand.portablePath(Path.of("results/runs/a"))).isEqualTo("results/runs/a");
    assertThat(ShellCommand.portablePath(Path.of("../elsewhere"))).isEqualTo("../elsewhere");
    assertThat(ShellCommand.portablePath(here)).isEqualTo(here.toString());
  }
}

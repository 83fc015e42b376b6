package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code check} in a process of its own. */
@Tag("nightly")
class CheckIT {

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @TempDir Path scratch;

  @Test
  void anInterruptReportsNoVerdictAndLeavesNoFiles() throws Exception {
    List<String> words = new ArrayList<>(HarnessProcess.JVM);
    words.add(1, "-Djava.io.tmpdir=" + scratch);
    words.addAll(List.of("check", "-"));
    Process check = new ProcessBuilder(words).start();
    try {
      await().atMost(PATIENCE).until(() -> !check.isAlive() || !copies().isEmpty());
      // Process.destroy would close what the process still has to say.
      var _ = check.toHandle().destroy();
      String err = new String(check.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(err).endsWith("interrupted; no verdict on -" + System.lineSeparator());
      assertThat(check.waitFor()).isEqualTo(128 + 15);
      assertThat(copies()).isEmpty();
    } finally {
      check.destroyForcibly();
    }
  }

  private List<Path> copies() throws IOException {
    try (Stream<Path> files = Files.list(scratch)) {
      return files.filter(file -> file.toString().endsWith(".history")).toList();
    }
  }
}

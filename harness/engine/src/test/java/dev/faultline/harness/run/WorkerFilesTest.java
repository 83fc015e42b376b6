package dev.faultline.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorkerFilesTest {
  @Test
  void aDirectoryThatWasGivenUpIsNotClaimedEvenIfItsNameExists(@TempDir Path root)
      throws IOException {
    WorkerFiles files = new WorkerFiles(root);
    Path run = Files.createDirectory(root.resolve("run"));
    files.writeRunDirectory(run);
    assertThat(files.readRunDirectory()).contains(run);

    files.forgetRunDirectory();

    assertThat(files.readRunDirectory()).isEmpty();
  }
}

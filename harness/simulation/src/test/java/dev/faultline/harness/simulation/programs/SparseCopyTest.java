package dev.faultline.harness.simulation.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SparseCopyTest {
  @Test
  void aLinkInTheDestinationIsNotFollowed(
      @TempDir Path from, @TempDir Path to, @TempDir Path outside) throws IOException {
    Files.writeString(Files.createDirectory(from.resolve("logs")).resolve("log"), "line");
    Files.writeString(from.resolve("data"), "value");
    Files.createSymbolicLink(to.resolve("logs"), outside);

    SparseCopy.copyTree(from, to);

    assertThat(to.resolve("data")).hasContent("value");
    assertThat(outside).isEmptyDirectory();
  }
}

package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JarCommandTest {

  @TempDir Path directory;

  @Test
  void replacesAnEarlierJarButNoOtherFile() throws IOException {
    Path source = Files.writeString(directory.resolve("A.java"), "class A {}");
    Path jar = directory.resolve("plugin");

    assertThat(run("jar", directory.toString(), "--out", source.toString()).err())
        .contains("is an input of this command");
    assertThat(source).hasContent("class A {}");
    Path archive = directory.resolve("notes.zip");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive))) {
      zip.putNextEntry(new ZipEntry("notes.txt"));
    }
    assertThat(run("jar", directory.toString(), "--out", archive.toString()).err())
        .contains("is not a jar");

    for (int i = 0; i < 2; i++) {
      assertThat(run("jar", directory.toString(), "--out", jar.toString()).out())
          .contains(jar.toString());
    }
  }
}

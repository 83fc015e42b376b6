package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.cli.DocumentedProject.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files that {@code faultline init} writes work unchanged. The tutorial covers HTTP. */
@Tag("nightly")
class InitIT {

  @TempDir Path project;

  @ParameterizedTest
  @ValueSource(strings = {"java", "sql"})
  void generatedSystemIsValid(String api) throws Exception {
    assumeTrue(api.equals("java") || Files.isDirectory(Path.of("/usr/lib/postgresql")));
    // As root, PostgreSQL runs under another user, who must be able to reach its data directory.
    Files.setPosixFilePermissions(project, PosixFilePermissions.fromString("rwxr-xr-x"));

    DocumentedProject runner = DocumentedProject.empty(project);
    assertThat(runner.follow("./faultline init " + api).status()).isZero();

    Ran ran = runner.followUntilDecided("./faultline run --system chaos/system.yaml --seed 1");

    GalleryIT.assumeLibraries(ran.said());
    assertThat(ran.status()).as(ran.said()).isZero();
  }
}

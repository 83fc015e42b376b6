package dev.faultline.harness.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.simulation.programs.NodePrograms;
import dev.faultline.harness.system.file.EtcdSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The pages under docs/reference that are generated from the code are up to date. {@code
 * -Dreference.write=true} rewrites them.
 */
class ReferencePagesTest {

  private static final Path REFERENCE =
      Path.of(System.getProperty("faultline.home", ".."), "docs", "reference");

  @Test
  void commandLine() throws IOException {
    check("cli.md", CommandLinePage.generate());
  }

  @Tag("nightly")
  @Test
  void faults(@TempDir Path directory) throws IOException {
    assumeTrue(EtcdSystem.PROGRAM.onPath().isPresent(), "etcd is not installed");
    try {
      NodePrograms.require().checkHost();
    } catch (EnvironmentException e) {
      abort(e.what());
    }
    check("faults.md", FaultsPage.generate(directory));
  }

  @Test
  void simulatorFaults() throws IOException {
    check("simulator-faults.md", SimulatorFaultsPage.generate());
  }

  @Test
  void workloads() throws IOException {
    check("workloads.md", WorkloadsPage.generate());
  }

  private static void check(String name, ReferencePage page) throws IOException {
    Path file = REFERENCE.resolve(name);
    if (Boolean.getBoolean("reference.write")) {
      Files.writeString(file, page.toString());
    }
    assertThat(file)
        .as("%s is stale; run ReferencePagesTest with -Dreference.write=true", name)
        .hasContent(page.toString());
  }
}

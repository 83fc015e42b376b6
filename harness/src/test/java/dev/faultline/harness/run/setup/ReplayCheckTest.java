package dev.faultline.harness.run.setup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.run.RunFiles;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.results.RunDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplayCheckTest {

  @TempDir Path directory;
  private Path jar;
  private RunDirectory stored;

  @BeforeEach
  void storeARun() throws Exception {
    jar = Files.createDirectory(directory.resolve("lib")).resolve("store.jar");
    Files.writeString(jar, "first build");
    assertThat(Files.writeString(directory.resolve("server"), "abc").toFile().setExecutable(true))
        .isTrue();
    Files.writeString(
        directory.resolve("store.yaml"),
        """
        name: store
        program: ./server
        arguments: ["--class-path=%s/lib/*", "{client.port}"]
        api: etcd-v3
        peers: direct
        """
            .formatted(directory));
    try (RunSetup setup = setup("7", "runs")) {
      stored = new RunFiles(setup.request(), RunListener.SILENT).createDirectory(Instant.now());
      ProgramChecksums.of(setup.request()).write(stored);
    }
  }

  private RunSetup setup(String seed, String runs) {
    GivenOptions options =
        GivenOptions.NONE
            .with(ClusterSettings.SYSTEM, directory.resolve("store.yaml").toString())
            .with(FaultSettings.FAULTS, "none")
            .with(Scenario.SEED, seed);
    return RunSetup.of(Scenario.resolve(options), directory.resolve(runs), List.of());
  }

  private Optional<String> warning(String seed) {
    try (RunSetup setup = setup(seed, "runs")) {
      return ReplayCheck.warning(setup.request(), null);
    }
  }

  @Test
  void checksumsAreStoredAsSha256sumWritesThem() throws Exception {
    assertThat(Files.readAllLines(stored.checksums()))
        .hasSize(3)
        .contains(
            "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad  "
                + directory.resolve("server"));
  }

  @Test
  void onlyTheSameSeedWithAnotherBuildGetsAWarning() throws Exception {
    assertThat(warning("7")).isEmpty();
    Files.writeString(jar, "second build");
    assertThat(warning("7").orElseThrow()).contains("a different store.jar", "confirm");
    assertThat(warning("8")).isEmpty();
  }

  @Test
  void aRenamedFileIsTheSameBuild() throws Exception {
    Files.move(jar, jar.resolveSibling("renamed.jar"));
    assertThat(warning("7")).isEmpty();
  }

  @Test
  void theRunOfAScenarioFileIsFoundInAnotherDirectory() throws Exception {
    Files.writeString(jar, "second build");
    try (RunSetup setup = setup("7", "elsewhere")) {
      assertThat(ReplayCheck.warning(setup.request(), null)).isEmpty();
      assertThat(ReplayCheck.warning(setup.request(), stored.scenarioYaml())).isPresent();
    }
  }
}

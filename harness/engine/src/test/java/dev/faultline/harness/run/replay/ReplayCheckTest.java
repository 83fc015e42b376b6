package dev.faultline.harness.run.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.json.Json;
import dev.faultline.harness.run.RunFiles;
import dev.faultline.harness.run.events.RunListener;
import dev.faultline.harness.run.setup.ProgramChecksums;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.FaultSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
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
    try (RunSetup setup = setup()) {
      stored = new RunFiles(setup.request(), RunListener.SILENT).createDirectory(Instant.now());
      ProgramChecksums.of(setup.request()).write(stored);
    }
  }

  private RunSetup setup() {
    GivenOptions options =
        GivenOptions.NONE
            .with(ClusterSettings.SYSTEM, directory.resolve("store.yaml").toString())
            .with(FaultSettings.FAULTS, "none")
            .with(Scenario.SEED, "7");
    return RunSetup.of(Scenario.resolve(options), directory.resolve("runs"), List.of());
  }

  private Optional<String> warning() throws IOException {
    try (RunSetup setup = setup()) {
      return new ReplayCheck(stored, setup.request()).buildNote();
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
  void anotherBuildGetsAWarning() throws Exception {
    assertThat(warning()).isEmpty();
    Files.writeString(jar, "second build");
    assertThat(warning().orElseThrow()).contains("a different store.jar");
  }

  @Test
  void aRenamedFileIsTheSameBuild() throws Exception {
    Files.move(jar, jar.resolveSibling("renamed.jar"));
    assertThat(warning()).isEmpty();
  }

  @Test
  void aDivergenceNamesTheEventAndTheChangedInputs() throws Exception {
    Path library = Files.writeString(directory.resolve("libstore.so"), "first build");
    Path unchanged = Files.writeString(directory.resolve("libother.so"), "other");
    Event read = Event.invoke(3, "read", "k1", Json.NULL);
    HistoryBuilder history = new HistoryBuilder();
    history.append(read);
    history.append(read.ok(Json.of(1)));
    Divergence divergence =
        Divergence.of(history.build(), List.of(read, read.ok(Json.of(2)))).orElseThrow();
    try (RunSetup setup = setup()) {
      HostInputs inputs = HostInputs.of(setup.request(), List.of(library, unchanged));
      inputs.platform().put("kernel", "2.6");
      inputs.write(stored);
      Files.writeString(library, "second build");

      assertThat(new ReplayCheck(stored, setup.request()).explain(divergence))
          .contains(
              "(event 1): it has 'client 3 ok read k1 2' instead of 'client 3 ok read k1 1'",
              "Changed inputs: " + library + ", kernel (was 2.6, is ");
    }
  }
}

package dev.faultline.harness.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import com.google.common.base.Splitter;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.scenario.Checksums;
import dev.faultline.harness.simulation.programs.NodePrograms;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulates a server that exists only as image archives, through the command line. */
@Tag("deterministic")
@Tag("nightly")
class SimulatedImagesIT {
  @TempDir Path directory;

  @BeforeEach
  void compileServer() throws Exception {
    try {
      NodePrograms.require().checkContainers();
    } catch (EnvironmentException e) {
      abort(e.what());
    }
    try (InputStream source = getClass().getResourceAsStream("/image-store.c")) {
      Files.copy(Objects.requireNonNull(source), directory.resolve("store.c"));
    }
    execute(0, List.of(), "cc -w -g -static -o store store.c");
    Files.createFile(directory.resolve("broken"));
    Files.writeString(
        directory.resolve("store.yaml"),
        """
        name: store
        image: store.tar
        arguments: ["{data}"]
        ports: {client: 8080}
        peers: direct
        http: {read: "GET /{key}", write: "PUT /{key}?{value}"}
        run: {cluster: simulated, workload: register, nodes: 1, cas: 0, faults: none, duration: 2s, rate: 20}
        """);
  }

  /** Writes an archive in the format of {@code docker save}, and returns the image's checksum. */
  private String buildImage(String archive, int version, String files) throws Exception {
    execute(0, List.of(), "tar --owner=0 --group=0 -cf layer " + files);
    Path configuration =
        Files.writeString(
            directory.resolve("config"),
            """
            {"os": "linux", "architecture": "amd64", "rootfs": {"diff_ids": ["sha256:%s"]},
             "config": {"Entrypoint": ["/store"], "Env": ["VERSION=%d"]}}
            """
                .formatted(Checksums.of(directory.resolve("layer")), version));
    Files.writeString(
        directory.resolve("manifest.json"), "[{\"Config\": \"config\", \"Layers\": [\"layer\"]}]");
    execute(0, List.of(), "tar -cf " + archive + " manifest.json config layer");
    return Checksums.of(configuration);
  }

  @Test
  void anUpgradeKeepsTheDataAndRecordsBothDigests() throws Exception {
    String first = buildImage("store.tar", 1, "store");
    String second = buildImage("next.tar", 2, "store");

    faultline(0, "run --system store.yaml --upgrade-to next.tar --duration 10s --seed 1");

    Path run = directory.resolve("results/runs/latest");
    assertThat(run.resolve("logs/n1/node.log"))
        .content()
        .containsSubsequence("version 1", "version 2");
    assertThat(run.resolve("checksums.txt")).content().contains(first, second + "  image next.tar");
  }

  @Test
  @Tag("scheduled")
  void aFindingKeepsItsImageAfterARebuild() throws Exception {
    buildImage("store.tar", 1, "store broken");
    assertThat(faultline(1, "hunt --system store.yaml --runs 4 --threads 2 --seed 1"))
        .containsOnlyOnce("unpacking");
    Path run = directory.resolve("results/runs/latest").toRealPath();
    String replay = "run -f " + run.resolve("scenario.yaml");
    assertThat(faultline(1, replay)).contains("The replay matches");

    buildImage("store.tar", 2, "store");

    assertThat(faultline(1, replay)).contains("stored build", "The replay matches");
    assertThat(faultline(0, replay + " --image store.tar"))
        .containsIgnoringWhitespaces("recorded with a different image");
    assertThat(faultline(0, "confirm " + run)).doesNotContain("not available");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{data}", "/"})
  void powerLossesFindMissingSyncsInAVolumeAndInTheWritableLayer(String location) throws Exception {
    buildImage("store.tar", 1, "store");
    Path system = directory.resolve("store.yaml");
    String text = Files.readString(system);
    String run =
        "run --system store.yaml --faults disk:lost-writes --every 2s --fault-duration 200ms --duration 8s --seed 1";

    Files.writeString(system, text.replace("{data}", location));
    assertThat(faultline(1, run)).contains("INVALID").doesNotContain("crashed");
    Files.writeString(system, text.replace("{data}", location + "\", \"sync"));
    faultline(0, run);
  }

  private String faultline(int status, String arguments) throws Exception {
    return execute(status, HarnessProcess.JVM, arguments);
  }

  private String execute(int status, List<String> prefix, String words) throws Exception {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(Splitter.on(' ').splitToList(words));
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
    builder.environment().put("XDG_CACHE_HOME", directory.resolve("cache").toString());
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(status);
    return output;
  }
}

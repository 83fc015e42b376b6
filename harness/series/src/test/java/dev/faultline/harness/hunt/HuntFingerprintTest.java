package dev.faultline.harness.hunt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.Seed;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("nightly")
class HuntFingerprintTest {

  @TempDir Path directory;

  @Test
  void dependsOnImportedModulesButNotOnTheProjectsLocation() throws IOException {
    String original = fingerprint("first", "SYNC = True");

    assertThat(fingerprint("second", "SYNC = True")).isEqualTo(original);
    assertThat(fingerprint("first", "SYNC = False")).isNotEqualTo(original);
  }

  private String fingerprint(String name, String module) throws IOException {
    Path project = directory.resolve(name);
    Files.writeString(Files.createDirectories(project.resolve("lib")).resolve("config.py"), module);
    Files.writeString(project.resolve("store.py"), "import lib.config");
    Path system =
        Files.writeString(
            project.resolve("store.yaml"),
            """
            name: store
            program: /usr/bin/python3
            arguments: ["{here}/store.py", "{client.port}"]
            peers: direct
            http: {read: "GET /{key}", write: "PUT /{key}"}
            """);
    GivenOptions options =
        GivenOptions.ofOptions(Map.of(ClusterSettings.SYSTEM, system.toString()))
            .with(ClusterSettings.CLUSTER, "simulated");
    return Hunt.fingerprint(options, List.of(), new Seed(1));
  }
}

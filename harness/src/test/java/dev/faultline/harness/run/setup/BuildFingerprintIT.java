package dev.faultline.harness.run.setup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.ExternalCommand;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("nightly")
class BuildFingerprintIT {

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "arguments: [-cp, '{here}/classes', Store]",
        "arguments: [-jar, '{here}/store.jar']",
        "environment: {CLASSPATH: '{here}/classes'}"
      })
  void coversTheClassPath(String launch) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest.getMainAttributes().putValue("Class-Path", "classes/ store.jar");
    new JarOutputStream(Files.newOutputStream(directory.resolve("store.jar")), manifest).close();

    assertCovers("program: '{java}'\n" + launch, "mkdir -p classes; echo $N >classes/Store.class");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void coversSharedLibraries() throws IOException {
    assertCovers(
        "program: ./store",
        """
        echo "int f(void) { return $N; }" | cc -xc -shared -o libstore.so -
        [ -e store ] || echo 'int f(void); int main() { return f(); }' |
          cc -xc -o store - -L. -lstore '-Wl,-rpath,$ORIGIN'
        """);
  }

  @Test
  void coversTheDriver() throws IOException {
    assertCovers(
        "program: sh\nclient: Driver.java",
        """
        echo "public class Driver extends dev.faultline.harness.system.etcd.EtcdDriver {
          int n = $N; public Driver() { super(null); } }" >Driver.java
        """);
  }

  private void assertCovers(String keys, String buildScript) throws IOException {
    Files.writeString(directory.resolve("store.yaml"), "name: store\npeers: direct\n" + keys);
    assertThat(build("N=1; " + buildScript))
        .isEqualTo(build("true"))
        .isNotEqualTo(build("N=2; " + buildScript));
  }

  private String build(String script) throws IOException {
    ExternalCommand.Result built =
        new ExternalCommand(List.of("sh", "-ec", script), Duration.ofMinutes(1))
            .directory(directory)
            .run();
    assertThat(built.exitCode()).as(built.output()).isZero();
    String system = directory.resolve("store.yaml").toString();
    return BuildFingerprint.of(
        List.of(Scenario.resolve(GivenOptions.NONE.with(ClusterSettings.SYSTEM, system))));
  }
}

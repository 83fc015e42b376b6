package dev.faultline.harness.cli;

import static dev.faultline.harness.cli.CommandLineFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.cli.CommandLineFixture.Ran;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mistakes in plugins are told before anything is started. */
class PluginTest {

  @TempDir Path directory;

  @Test
  void aJarThatIsNotThereIsNamed() {
    Ran ran = runWith("no-such.jar", "raft");
    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).contains("plugin: JAR file not found", "no-such.jar");
  }

  @Test
  void aFileThatIsNoJarIsNamed() throws IOException {
    Path text = Files.writeString(directory.resolve("notes.txt"), "not a jar");
    Ran ran = runWith(text.toString(), "raft");
    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).contains("notes.txt is not a valid JAR file");
  }

  @Test
  void aServiceOfTheWrongTypeIsRefused() throws IOException {
    Path jar = plugin("Stranger", "public final class Stranger {}", true);
    Ran ran = runWith(jar.toString(), "raft");
    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).contains("plugin: ", "plugged.Stranger", "not a subtype");
  }

  @Test
  void aServiceWhoseConstructorThrowsIsRefused() throws IOException {
    Path jar =
        plugin(
            "Broken",
            """
            public final class Broken extends dev.faultline.harness.cli.PluggableRaft {
              public Broken() {
                super("broken");
                throw new IllegalStateException("no license");
              }
            }
            """,
            true);
    Ran ran = runWith(jar.toString(), "broken");
    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).contains("plugged.Broken", "IllegalStateException: no license");
  }

  @Test
  @Tag("nightly")
  void aSystemThatTakesTheNameOfAnotherIsRefused() throws IOException {
    Path jar = plugin("Twin", PluginFixture.system("Twin", "raft"), true);
    Ran ran = runWith(jar.toString(), "raft");
    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err())
        .contains("2 systems have the same name 'raft'", "plugged.Twin", "RaftSystem");
  }

  @Test
  void aClientClassOfTheWrongTypeIsRefusedWithItsPlace() throws IOException {
    Path jar = plugin("Stranger", "public final class Stranger {}", false);
    Path system =
        Files.writeString(
            directory.resolve("my.yaml"),
            "name: my\nprogram: sh\npeers: addresses\nclient: plugged.Stranger\n");
    Ran ran = runWith(jar.toString(), system.toString());
    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err())
        .contains(system + ":4:9: the class plugged.Stranger does not implement")
        .contains("SystemDriver");
  }

  @Test
  void aSystemFileThatIsNotThereIsNamed() {
    Ran ran = run("run", "--system", "no-such.yaml");
    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).contains("system: there is no file", "no-such.yaml");
  }

  @Test
  void nodesThatDialOneAnotherDirectlyCannotBeCutOffAsProcesses() throws IOException {
    Path system =
        Files.writeString(directory.resolve("my.yaml"), "name: my\nprogram: sh\npeers: direct\n");
    Ran ran = run("run", "--system", system.toString(), "--faults", "kill,partition");
    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err().replaceAll("\\s+", " "))
        .contains("partition", "kill, pause", "connect to each other directly", "--cluster docker");
  }

  @Test
  @Tag("nightly")
  void aLeaderFaultIsRefusedIfNodesReportNoLeader() throws IOException {
    Path jar = plugin("Silent", PluginFixture.SILENT_DRIVER, false);
    Path system =
        Files.writeString(
            directory.resolve("my.yaml"),
            "name: my\nprogram: sh\npeers: addresses\nclient: plugged.Silent\n");
    Ran ran =
        run(
            "run",
            "--plugin",
            jar.toString(),
            "--system",
            system.toString(),
            "--faults",
            "kill:leader");
    assertThat(ran.status()).isEqualTo(254);
    assertThat(ran.err()).containsIgnoringCase("leader");
  }

  @Test
  @Tag("nightly")
  void jarsAreLoadedOnceForARunAndClosedAfterIt() throws Exception {
    Path jar = plugin("Counted", PluginFixture.system("Counted", "counted"), true);
    Scenario scenario =
        Scenario.resolve(
            GivenOptions.ofOptions(
                Map.of(ClusterSettings.PLUGIN, jar.toString(), ClusterSettings.SYSTEM, "counted")));
    ClassLoader loader;
    try (RunSetup preparation = RunSetup.of(scenario, directory, List.of())) {
      loader = preparation.request().system().driver().getClass().getClassLoader();
      assertThat(PluggableRaft.loadings("plugged.Counted")).isEqualTo(1);
      assertThat(loader.getResource("plugged/Counted.class")).isNotNull();
    }
    assertThat(loader.getResource("plugged/Counted.class")).isNull();
  }

  private Ran runWith(String plugin, String system) {
    return run("run", "--plugin", plugin, "--system", system);
  }

  private Path plugin(String name, String source, boolean asService) throws IOException {
    return new PluginFixture(directory).jar(name, source, asService);
  }
}

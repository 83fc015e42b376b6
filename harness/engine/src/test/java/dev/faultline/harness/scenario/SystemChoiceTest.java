package dev.faultline.harness.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.compose.ComposeFile;
import dev.faultline.harness.run.setup.RunSetup;
import dev.faultline.harness.system.model.SystemDescription;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemChoiceTest {

  @TempDir Path directory;

  @Test
  void namesAreClassifiedWithoutLoadingAnything() {
    assertThat(scenario("raft").system()).isEqualTo(new SystemChoice.Registered("raft"));
    assertThat(scenario("com.example.Absent").system())
        .isEqualTo(new SystemChoice.JavaClass("com.example.Absent"));
    assertThat(scenario("zookeeper:3.9.3").system())
        .isInstanceOfSatisfying(
            SystemChoice.BuiltIn.class,
            system -> assertThat(system.path()).hasFileName("zookeeper.yaml"));
  }

  @Test
  void theExtensionOfAFileMayBeInUpperCase() {
    Path file = directory.resolve("shop.YAML");
    assertThat(scenario(file.toString()).system())
        .isInstanceOfSatisfying(
            SystemChoice.UserFile.class, system -> assertThat(system.baseName()).isEqualTo("shop"));
  }

  @Test
  void aMissingFileResolvesSoThatItsStoredRunsCanBeAnalyzed() {
    Path missing = directory.resolve("gone.yml");
    assertThat(scenario(missing.toString()).system())
        .isInstanceOfSatisfying(
            SystemChoice.Unreadable.class,
            system -> assertThat(system.baseName()).isEqualTo("gone"));
  }

  @Test
  void scenariosFromTheSameOptionsShareOneLoadedSystem() throws IOException {
    Path file = write("{name: first, roles: {db: {program: sh, count: 2}}, api: none}");
    GivenOptions options = GivenOptions.NONE.with(ClusterSettings.SYSTEM, file.toString());
    SystemDescription first = describe(options);
    write("{name: second, program: sh, peers: direct}");

    GivenOptions derived = options.with(Scenario.SEED, "2").without(Scenario.NAME);
    assertThat(describe(derived)).isSameAs(first);
    try (RunSetup run = RunSetup.of(Scenario.resolve(derived))) {
      assertThat(run.request().system().layout().nodes()).containsExactly("db1", "db2");
      assertThat(run.request().system().driver()).isNotSameAs(first.driver());
    }
    assertThat(describe(options.with(ClusterSettings.ARGUMENTS, "a=b"))).isNotSameAs(first);
    assertThat(describe(options.with(ClusterSettings.SYSTEM, file.toString())).name())
        .isEqualTo("second");
    assertThat(describe(options.without(ClusterSettings.SYSTEM)).name()).isEqualTo("raft");
  }

  private static SystemDescription describe(GivenOptions options) {
    return RunSetup.querySystem(Scenario.resolve(options), system -> system);
  }

  @Test
  void inspectingImagesDoesNotReadTheComposeFileAgain() throws IOException {
    Path file = write("services: {db: {image: db}, load: {image: load}}");
    Scenario scenario = scenario(file.toString());
    assertThat(scenario.cluster().services()).containsExactly("db", "load");
    Files.delete(file);
    ComposeFile.Images images = service -> service.name().equals("load");
    assertThat(scenario.withInspectedImages(images).cluster().services()).containsExactly("db");
  }

  @Test
  void theRunDefaultsOfAComposeFileCanSetItsVariables() throws IOException {
    Path file =
        write(
            """
            services: {a: {image: a}, b: {image: b, profiles: [more]}}
            x-faultline: {run: {arguments: COMPOSE_PROFILES=more}}
            """);
    assertThat(scenario(file.toString()).cluster().services()).containsExactly("a", "b");
  }

  private Path write(String text) throws IOException {
    return Files.writeString(directory.resolve("compose.yaml"), text);
  }

  private static Scenario scenario(String system) {
    return Scenario.resolve(GivenOptions.NONE.with(ClusterSettings.SYSTEM, system));
  }
}

package dev.faultline.harness.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.faultline.harness.UserError;
import dev.faultline.results.JsonFiles;
import dev.faultline.results.RunDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredScenarioTest {
  private static final String RUN = "results/runs/one";
  private static final String SYSTEM = "chaos/moved-store.yaml";

  @TempDir Path root;
  private Path original;

  @BeforeEach
  void storeARun() throws IOException {
    root = root.toRealPath();
    original = checkout("original");
    RunDirectory run = new RunDirectory(Files.createDirectories(original.resolve(RUN)));
    StoredScenario.write(
        Scenario.resolve(
            GivenOptions.NONE
                .with(ClusterSettings.SYSTEM, original.resolve(SYSTEM).toString())
                .with(ClusterSettings.CLUSTER, "simulated")
                .with(ClusterSettings.PROGRAM, "./server")
                .with(
                    ClusterSettings.ARGUMENTS,
                    "--helper=" + original.resolve("server") + " --prefix=/chaos")
                .with(ClusterSettings.TLS, "false")
                .with(FaultSettings.PLAN, "deleted.json")),
        run);
    JsonFiles.write(
        run.originJson(),
        new RunOrigin(
            1,
            run.path().toString(),
            original.toString(),
            RunOrigin.read(run).orElseThrow().planFile(),
            null));
    Files.createFile(run.planJson());
    Files.createFile(run.historyNdjson());
    Files.writeString(
        run.checksums(), Checksums.of(original.resolve(SYSTEM)) + "  " + original.resolve(SYSTEM));
  }

  private Path checkout(String name) throws IOException {
    Path project = root.resolve(name);
    Files.createDirectories(project.resolve("chaos"));
    Files.writeString(
        project.resolve(SYSTEM),
        "name: store\nprogram: sh\napi: etcd-v3\npeers: direct\nrun: {tls: true}\n");
    Files.createFile(project.resolve("server"));
    return project;
  }

  private RunDirectory unpackIn(Path directory) throws IOException {
    new RunDirectory(original.resolve(RUN)).copyTo(Files.createDirectories(directory));
    return new RunDirectory(directory);
  }

  @Test
  void aRunUsesTheCheckoutInWhichItWasUnpacked() throws IOException {
    Path other = checkout("other");
    RunDirectory run = unpackIn(other.resolve(RUN));

    Scenario scenario = Scenario.resolve(StoredScenario.read(run, null));

    assertThat(scenario.cluster().system()).isEqualTo(other.resolve(SYSTEM).toString());
    assertThat(scenario.cluster().options().program()).contains(other.resolve("server").toString());
    assertThat(scenario.cluster().options().arguments())
        .containsExactly("--helper=" + other.resolve("server"), "--prefix=/chaos");
    assertThat(scenario.faults().plan()).contains(new PlanSource.InFile(run.planJson()));
    assertThat(scenario.cluster().tls()).as("a default that was turned off").isFalse();
  }

  @Test
  void aRunOutsideAnyCheckoutUsesTheOriginalOrElseTheWorkingDirectory() throws IOException {
    Path other = checkout("other");
    RunDirectory run = unpackIn(root.resolve("downloads/one"));
    Path system = original.resolve(SYSTEM);

    assertThat(new MovedFiles(run, other).find(system)).contains(system);
    Files.delete(system);
    assertThat(new MovedFiles(run, other).find(system)).contains(other.resolve(SYSTEM));
  }

  @Test
  void aFileAboveTheRunNeedsAMatchingChecksum() throws IOException {
    Path other = checkout("other");
    RunDirectory run = unpackIn(other.resolve("artifact"));
    Files.move(original, root.resolve("gone"));
    MovedFiles files = new MovedFiles(run, root);
    assertThat(files.find(original.resolve(SYSTEM))).contains(other.resolve(SYSTEM));
    assertThat(files.find(original.resolve("chaos"))).contains(other.resolve("chaos"));

    Files.writeString(other.resolve(SYSTEM), "name: another\n");
    assertThat(files.find(original.resolve(SYSTEM))).isEmpty();

    Files.delete(run.originJson());
    assertThat(new MovedFiles(run, root).find(original.resolve("server"))).isEmpty();
  }

  @Test
  void anEditedPlanTakesEffect() throws IOException {
    assertThat(readEdited("deleted.json", "edited.json").text(FaultSettings.PLAN))
        .contains("edited.json");
  }

  @Test
  void aRelativeProgramMeansTheFileInTheWorkingDirectory() throws IOException {
    Files.createFile(original.resolve("pom.xml"));
    assertThat(readEdited("./server", "./pom.xml").text(ClusterSettings.PROGRAM))
        .contains("./pom.xml");
  }

  private GivenOptions readEdited(String text, String replacement) throws IOException {
    RunDirectory run = new RunDirectory(original.resolve(RUN));
    Files.writeString(
        run.scenarioYaml(), Files.readString(run.scenarioYaml()).replace(text, replacement));
    return StoredScenario.read(run, null);
  }

  @Test
  void aSharedDirectoryIsNotSearched() throws IOException {
    Path shared = checkout("shared");
    Files.setAttribute(shared, "unix:mode", 0777);
    Path system = original.resolve(SYSTEM);

    assertThat(new MovedFiles(unpackIn(shared.resolve(RUN)), root).find(system)).contains(system);
  }

  @Test
  void aRunOfAnEarlierReleaseFindsAnUnchangedFileOrAsksForIt() throws IOException {
    Path moved = Files.move(original, root.resolve("moved"));
    RunDirectory run = new RunDirectory(moved.resolve(RUN));
    Files.delete(run.originJson());
    String system = moved.resolve(SYSTEM).toString();
    assertThat(StoredScenario.read(run, null).text(ClusterSettings.SYSTEM)).contains(system);

    Files.writeString(moved.resolve(SYSTEM), "name: another\n");

    assertThatThrownBy(() -> StoredScenario.requireSystemFile(StoredScenario.read(run, null)))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("with --system");
    assertThat(StoredScenario.lacksSystemFile(StoredScenario.read(run, system))).isFalse();
  }
}

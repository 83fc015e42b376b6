package dev.faultline.harness.run.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import com.google.common.base.Splitter;
import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.image.ImageReference;
import dev.faultline.harness.image.ImageResolver;
import dev.faultline.harness.scenario.ClusterSettings;
import dev.faultline.harness.scenario.GivenOptions;
import dev.faultline.harness.scenario.Scenario;
import dev.faultline.harness.simulation.Simulator;
import dev.faultline.harness.simulation.bundled.RaftSystem;
import dev.faultline.harness.simulation.programs.NodePrograms;
import dev.faultline.harness.system.SystemDriver;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.harness.system.model.SystemAdapter;
import dev.faultline.harness.system.model.SystemDescription;
import dev.faultline.workloads.client.ClientFactory;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SimulatorChoiceTest {

  @TempDir Path directory;

  @Test
  void aSystemThatIsWrittenForSimulationRunsInProcess() {
    Simulator simulator =
        SimulatorChoice.of(
            SystemAdapter.describe(new RaftSystem()),
            SystemOptions.STANDARD,
            ImageResolver.NONE,
            false);

    assertThat(simulator.platform()).isEqualTo(Platform.IN_PROCESS_SIMULATOR);
    assertThat(simulator.needsPatchedJvm()).isFalse();
  }

  @Test
  void aJavaCommandRunsInAPatchedJvm() throws Exception {
    Simulator simulator = simulator("'{java}'");

    assertThat(simulator.platform()).isEqualTo(Platform.JAVA_SIMULATOR);
    assertThat(simulator.needsPatchedJvm()).isTrue();
  }

  @Test
  void anyOtherCommandRunsAsALinuxProgram() throws Exception {
    assumeLinuxSimulator();

    for (String program :
        List.of("sh", "'{java}'\nsimulated-as: linux", "['{java}', '-javaagent:a.jar']")) {
      assertThat(simulator(program).platform()).as(program).isEqualTo(Platform.LINUX_SIMULATOR);
    }
  }

  @Test
  void linuxProgramsNeedAPatchedJvmOnlyForClientsWithThreads() throws Exception {
    assumeLinuxSimulator();

    for (String api : List.of("api: etcd-v3", "api: none", "http: {read: GET /, write: PUT /}")) {
      assertThat(simulator("sh\n" + api).needsPatchedJvm()).as(api).isFalse();
    }
    assertThat(simulator("sh\nclient: " + BlockingDriver.class.getName()).needsPatchedJvm())
        .isTrue();
    assertThat(
            SimulatorChoice.of(
                    system("sh"),
                    SystemOptions.STANDARD,
                    ImageResolver.NONE,
                    /* hasBlockingCustomFaults= */ true)
                .needsPatchedJvm())
        .isTrue();
  }

  /** A user's driver, which may use threads and the JDK's sockets. */
  public static final class BlockingDriver implements SystemDriver {

    @Override
    public ClientFactory clients(Map<String, InetSocketAddress> endpoints, Duration timeout) {
      throw new UnsupportedOperationException();
    }
  }

  @Test
  void aRequestedSimulatorIsNeverReplacedByAnother() {
    assertThatThrownBy(() -> simulator("sh\nsimulated-as: java"))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("not a java command");
    assertThatThrownBy(() -> simulator("['{java}', '-javaagent:a.jar']\nsimulated-as: java"))
        .isInstanceOf(UserError.class)
        .hasMessageContaining("'-javaagent:a.jar'");
  }

  @Test
  void aProgramThatIsNotInstalledIsAProblemOfTheEnvironment() {
    assertThatThrownBy(() -> simulator("no-such-server"))
        .hasCauseInstanceOf(EnvironmentException.class)
        .hasMessageContaining("no-such-server");
  }

  private static void assumeLinuxSimulator() {
    try {
      NodePrograms.require().checkHost();
    } catch (EnvironmentException e) {
      abort(e.what());
    }
  }

  private Simulator simulator(String program) throws Exception {
    return SimulatorChoice.of(system(program), SystemOptions.STANDARD, ImageResolver.NONE, false);
  }

  private SystemDescription system(String program) throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("db.yaml"),
            """
            name: db
            program: %s
            arguments: [-cp, db.jar, Main, "{server.port}", "{cluster:SERVER}"]
            peers: direct
            ports: {server: 6379}
            """
                .formatted(program));
    return SystemFile.parse(file).load(Optional.empty(), List.of(), getClass().getClassLoader());
  }

  @ParameterizedTest
  @CsvSource({
    "'', only:1",
    "image=app:2, app:2 only:1",
    "image=app:2 program=/bin/sh, only:1",
    "image=app:2 upgrade-to=app:3, app:2 only:1 app:3",
    "simulated-as=image, app:1 both:1 only:1"
  })
  void aRoleWithAProgramUsesItsImageOnlyOnRequest(String options, String images) throws Exception {
    assumeContainers();
    try (RunSetup setup = RunSetup.of(withRoles(options))) {
      assertThat(setup.request().simulatedImages())
          .extracting(ImageReference::name)
          .containsExactly(images.split(" "));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "image=app:2 simulated-as=java, only in the Linux simulator",
    "upgrade-to=app:3, name the old version with --image",
    "image=app:2 upgrade-to=/bin/sh, is not an image name",
    "system=raft simulated-as=image, has no image to simulate"
  })
  void anImageThatWouldNotRunIsRefused(String options, String message) {
    assumeContainers();
    assertThatThrownBy(() -> RunSetup.of(withRoles(options)))
        .isInstanceOf(UserError.class)
        .hasMessageContaining(message);
  }

  private Scenario withRoles(String options) throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("roles.yaml"),
            """
            name: shop
            clients: app
            roles:
              app: {program: sh, image: 'app:1', arguments: ['{client.port}'], api: etcd-v3}
              both: {program: sh, image: 'both:1'}
              only: {image: 'only:1'}
              host: {program: sh}
            run: {cluster: simulated, faults: none}
            """);
    GivenOptions given =
        GivenOptions.NONE
            .with(ClusterSettings.SYSTEM, file.toString())
            .with(ClusterSettings.CLUSTER, "simulated");
    for (Map.Entry<String, String> option :
        Splitter.on(' ').omitEmptyStrings().withKeyValueSeparator('=').split(options).entrySet()) {
      given = given.with(Scenario.keyNamed(option.getKey()), option.getValue());
    }
    return Scenario.resolve(given);
  }

  private static void assumeContainers() {
    try {
      NodePrograms.require().checkContainers();
    } catch (EnvironmentException e) {
      abort(e.what());
    }
  }
}

package dev.faultline.harness.run.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.UserError;
import dev.faultline.harness.cluster.Platform;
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

class SimulatorChoiceTest {

  @TempDir Path directory;

  @Test
  void aSystemThatIsWrittenForSimulationRunsInProcess() {
    Simulator simulator =
        SimulatorChoice.of(SystemAdapter.describe(new RaftSystem()), SystemOptions.STANDARD, false);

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
                    system("sh"), SystemOptions.STANDARD, /* hasBlockingCustomFaults= */ true)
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
    return SimulatorChoice.of(system(program), SystemOptions.STANDARD, false);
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
}

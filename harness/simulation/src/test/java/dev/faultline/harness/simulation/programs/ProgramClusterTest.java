package dev.faultline.harness.simulation.programs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.cluster.Platform;
import dev.faultline.harness.image.ImageResolver;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.DiskSettings;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.harness.system.SystemOptions;
import dev.faultline.harness.system.file.SystemFile;
import dev.faultline.harness.system.model.SystemDescription;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A failure of the simulator must abort the run, and never look like a failure of a node. */
class ProgramClusterTest {

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final List<String> reported = new ArrayList<>();
  private final List<String> calls = new ArrayList<>();
  private final List<NodeMachine.Setup> machines = new ArrayList<>();
  private String failingMethod = "";
  private ProgramCluster cluster;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("db.yaml"), "name: db\nprogram: sh\npeers: direct\napi: none\n");
    SystemDescription system = SystemFile.read(file, getClass().getClassLoader());
    ClusterEvents events =
        new ClusterEvents() {
          @Override
          public void exited(NodeExit exit) {
            reported.add(exit.node() + " exited");
          }

          @Override
          public void lost(String why) {
            reported.add(why);
          }
        };
    Seed seed = new Seed(1);
    SimulationContext surroundings =
        new SimulationContext(
            scheduler,
            seed,
            List.of(),
            SimulatorFaultRates.CALM,
            events,
            NodeWatch.NONE,
            directory,
            List.of(),
            DiskSettings.standard(/* tracksWrites= */ false),
            Optional.empty());
    cluster =
        new ProgramCluster(
            system,
            SystemOptions.STANDARD,
            ImageResolver.NONE,
            Platform.LINUX_SIMULATOR,
            surroundings,
            EventLoopClientHost.PROVIDER.create(system, surroundings),
            ScratchFolder.open(new Seed(4713)));
    cluster.prepare(List.of("n1"), List.of(), this::machine, "");
    cluster.startAll();
    calls.clear();
  }

  @AfterEach
  void close() throws Exception {
    failingMethod = "";
    cluster.close();
  }

  /** Returns a machine that records its calls, and throws from {@link #failingMethod}. */
  private NodeMachine machine(NodeMachine.Setup setup) {
    machines.add(setup);
    return (NodeMachine)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {NodeMachine.class},
            (proxy, method, arguments) -> {
              calls.add(method.getName());
              if (method.getName().equals(failingMethod)) {
                throw new NoSuchFileException("wal");
              }
              Class<?> type = method.getReturnType();
              return type == List.class ? List.of() : type == boolean.class ? Boolean.FALSE : null;
            });
  }

  @Test
  void closingTwiceReleasesEachMachineOnce() throws Exception {
    cluster.close();
    cluster.close();

    assertThat(calls).containsExactly("kill", "close");
  }

  @Test
  void anExitOfANodeIsReported() {
    machines.getFirst().onExit().accept(1);

    assertThat(reported).containsExactly("n1 exited");
  }

  @Test
  void aNodeIsNotRestartedAfterAKillHasFailed() {
    failingMethod = "kill";

    assertThat(cluster.kill("n1")).isCompletedExceptionally();
    assertThat(cluster.start("n1")).isCompletedExceptionally();
    machines.getFirst().onExit().accept(1);

    assertThat(calls).doesNotContain("start");
    assertThat(reported)
        .containsExactly("the simulator failed to kill n1: java.nio.file.NoSuchFileException: wal");
  }

  @Test
  void aNodeIsNotRestartedAfterARandomPowerFailureHasFailed() {
    failingMethod = "losePower";

    machines.getFirst().triggerPowerFailure().run();
    scheduler.runUntilIdle();

    assertThat(calls).containsExactly("losePower");
    assertThat(reported)
        .singleElement()
        .asString()
        .startsWith("the simulator failed to cut the power of n1");
  }

  @Test
  void onlyACrashSignalIsReportedDuringAShutdown() {
    for (int code : List.of(1, 143, 139)) {
      assertThat(reported).isEmpty();
      assertThat(cluster.start("n1")).isCompleted();
      assertThat(cluster.terminate("n1")).isCompleted();
      machines.getFirst().onExit().accept(code);
    }

    assertThat(reported).containsExactly("n1 exited");
  }
}

package dev.faultline.harness.linux;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.FileTree;
import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.image.ImageConfiguration;
import dev.faultline.harness.image.ImageOwners;
import dev.faultline.harness.image.UnpackedImage;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.DiskSettings;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.SimulatedNetwork;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.simulation.programs.ContainerCommand;
import dev.faultline.harness.simulation.programs.NodeContainer;
import dev.faultline.harness.simulation.programs.NodeMachine;
import dev.faultline.harness.simulation.programs.NodePrograms;
import dev.faultline.harness.simulation.programs.ScratchPaths;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeWatch;
import dev.faultline.nemeses.DiskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One simulation of containers, whose files are on tmpfs as in real runs. */
final class ContainerFixture implements AutoCloseable {
  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final Path scratch = Files.createTempDirectory(Path.of("/dev/shm"), "container-test");
  private final NodePrograms.Machines machines;
  final LoopbackNetwork network;
  private final List<Node> nodes = new ArrayList<>();

  ContainerFixture(long seed) throws IOException {
    this(seed, NodeWatch.NONE);
  }

  ContainerFixture(long seed, NodeWatch watch) throws IOException {
    ClusterEvents events =
        new ClusterEvents() {
          @Override
          public void exited(NodeExit exit) {}

          @Override
          public void lost(String reason) {}
        };
    SimulationContext context =
        new SimulationContext(
            scheduler,
            new Seed(seed),
            List.of(),
            SimulatorFaultRates.CALM,
            events,
            watch,
            scratch,
            List.of(),
            DiskSettings.standard(/* tracksWrites= */ true),
            Optional.empty());
    SimulatedNetwork links =
        new SimulatedNetwork(scheduler, context.randomStream("network"), SimulatorFaultRates.CALM);
    network = new LoopbackNetwork(scheduler, links, scheduler::nowNanos);
    machines =
        new LinuxPrograms().begin(context, network, ScratchPaths.unchanged(context.logDirectory()));
  }

  /** Copies programs of the host to {@code /bin} below {@code root}, with their libraries. */
  static UnpackedImage imageOf(Path root, String... programs) throws IOException {
    List<String> ldd = new ArrayList<>(List.of("ldd"));
    for (String program : programs) {
      Path file = Path.of("/bin").resolve(program);
      Files.copy(file, Files.createDirectories(root.resolve("bin")).resolve(file.getFileName()));
      ldd.add(file.toString());
    }
    Matcher library =
        Pattern.compile("\\s/(\\S+) \\(")
            .matcher(
                new String(new ProcessBuilder(ldd).start().getInputStream().readAllBytes(), UTF_8));
    while (library.find()) {
      Path copy = root.resolve(library.group(1));
      if (!Files.exists(copy)) {
        Files.createDirectories(copy.resolveSibling(""));
        Files.copy(Path.of("/", library.group(1)), copy);
      }
    }
    return new UnpackedImage(
        "test",
        "sha256:" + root.getFileName(),
        root,
        ImageConfiguration.EMPTY,
        ImageOwners.ALL_ROOT);
  }

  /** Starts a container on a new machine. */
  Node start(NodeContainer container) throws EnvironmentException, IOException {
    Node node = new Node("n" + (nodes.size() + 1), container);
    nodes.add(node);
    node.machine.start();
    return node;
  }

  /** Runs the simulation until {@code stage} completes. */
  <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    while (!future.isDone()) {
      assertThat(scheduler.runNext()).as("something can still run").isTrue();
    }
    return future.join();
  }

  /** A machine with a container. */
  final class Node {
    final NodeMachine machine;
    private final Path log;
    private final CompletableFuture<Integer> exit = new CompletableFuture<>();

    Node(String name, NodeContainer container) throws EnvironmentException, IOException {
      log = scratch.resolve(name + ".log");
      machine =
          machines.machine(
              new NodeMachine.Setup(
                  name,
                  container.launch(),
                  Files.createDirectory(scratch.resolve(name)),
                  Files.createDirectory(scratch.resolve(name + ".output")),
                  log,
                  new SimulatedClock(SimulatorFaultRates.CALM, new Seed(0).random()),
                  exit::complete,
                  () -> {},
                  container));
    }

    /** Runs a script in the container, which must succeed, and returns its output. */
    String shell(String script) throws IOException {
      ContainerCommand.Result result =
          await(machine.execute(Launch.of(List.of("sh", "-ec", script))).onExit());
      assertThat(result.exitCode()).as(result.output()).isZero();
      return result.output();
    }

    /** Returns the log after the main process has succeeded. */
    String awaitLog() throws IOException {
      return awaitLog(0);
    }

    String awaitLog(int exitCode) throws IOException {
      assertThat(await(exit)).as(Files.readString(log)).isEqualTo(exitCode);
      return Files.readString(log);
    }

    /** Kills the container while the disk is in {@code state}, and starts it again. */
    void restart(DiskState state) throws IOException {
      machine.setDisk(state);
      machine.kill();
      machine.setDisk(DiskState.HEALTHY);
      machine.start();
    }
  }

  @Override
  public void close() throws IOException {
    for (Node node : nodes) {
      node.machine.kill();
    }
    machines.close();
    FileTree.delete(scratch);
  }
}

package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.Seed;
import dev.faultline.harness.cluster.ClusterEvents;
import dev.faultline.harness.cluster.NodeExit;
import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.SimulatedClock;
import dev.faultline.harness.simulation.SimulatedNetwork;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.kernel.LoopbackNetwork;
import dev.faultline.harness.system.Launch;
import dev.faultline.harness.system.NodeWatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The files that a node's initialization command writes.
 *
 * <p>A command such as {@code initdb} can cost more than the rest of a run, so each JVM executes it
 * once. It runs in a separate simulation with a fixed seed. A run therefore starts from the same
 * bytes, whether it is the first of a hunt, a later one, or a reproduction in another JVM.
 */
final class InitialData {

  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final Seed SEED = new Seed(0);
  private static final int SHOWN_LINES = 10;

  private record Key(String node, Launch launch) {}

  private static final Map<Key, InitialData> CACHE = new LinkedHashMap<>();

  private final ScratchFolder scratch;
  private final Path data;

  /** The reasons why the files may differ between JVMs. */
  private final List<String> nondeterminism = new ArrayList<>();

  private InitialData(ScratchFolder scratch) throws IOException {
    this.scratch = scratch;
    this.data = Files.createDirectory(scratch.path().resolve("data"));
  }

  /**
   * Returns the files that {@code launch} writes into an empty working directory. Must be called
   * before the programs of a run start.
   *
   * @param inputs see {@link SimulationContext#inputDirectories}
   * @throws EnvironmentException if the command fails
   */
  static synchronized InitialData of(String node, Launch launch, List<Path> inputs)
      throws EnvironmentException, IOException {
    Key key = new Key(node, launch);
    InitialData cached = CACHE.get(key);
    if (cached != null) {
      return cached;
    }
    ScratchFolder scratch = ScratchFolder.openForManyRuns();
    try {
      InitialData created = new InitialData(scratch);
      created.execute(node, launch, inputs);
      scratch.deleteOnExit();
      CACHE.put(key, created);
      return created;
    } finally {
      if (!CACHE.containsKey(key)) {
        scratch.close();
      }
    }
  }

  /** Adds the files to {@code directory}. Files that it already has are kept. */
  void copyTo(Path directory, ClusterEvents events) throws IOException {
    SparseCopy.copyTree(data, directory);
    nondeterminism.forEach(events::mayNotReproduce);
  }

  private void execute(String node, Launch launch, List<Path> inputs)
      throws EnvironmentException, IOException {
    VirtualScheduler scheduler = new VirtualScheduler();
    SimulatorFaultRates noFaults = SimulatorFaultRates.CALM;
    Path logs = Files.createDirectory(scratch.path().resolve("logs"));
    Path log = Files.createFile(logs.resolve("init.log"));
    SimulationContext context =
        new SimulationContext(
            scheduler,
            SEED,
            List.of(),
            noFaults,
            new Warnings(),
            NodeWatch.NONE,
            logs,
            inputs,
            false,
            Optional.empty());
    SimulatedNetwork links =
        new SimulatedNetwork(scheduler, context.randomStream("network"), noFaults);
    LoopbackNetwork network = new LoopbackNetwork(scheduler, links, scheduler::nowNanos);
    SimulatedClock clock = new SimulatedClock(noFaults, context.randomStream("clock"));
    CompletableFuture<Integer> exit = new CompletableFuture<>();
    try (NodePrograms.Machines machines = NodePrograms.require().begin(context, network)) {
      NodeMachine machine =
          machines.machine(
              new NodeMachine.Setup(
                  node, launch, data, data, log, clock, exit::complete, () -> {}));
      machine.start();
      try {
        boolean isRunnable = true;
        while (isRunnable && !exit.isDone() && scheduler.nowNanos() < TIMEOUT.toNanos()) {
          isRunnable = scheduler.runNext();
        }
      } finally {
        machine.kill();
      }
    }
    if (!exit.isDone()) {
      throw failure(node, "did not finish within " + TIMEOUT.toMinutes() + " minutes", log);
    }
    if (exit.join() != 0) {
      throw failure(node, "exited with code " + exit.join(), log);
    }
  }

  private static EnvironmentException failure(String node, String problem, Path log)
      throws IOException {
    List<String> lines =
        new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().toList();
    String output =
        String.join("\n    ", lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size()));
    return new EnvironmentException(
        "the 'simulated-init' command of %s %s%s"
            .formatted(node, problem, output.isEmpty() ? "" : ":\n    " + output),
        "Install what it needs, or correct it in the system file.");
  }

  /** Collects warnings. The other events come from clusters, not from a single machine. */
  private final class Warnings implements ClusterEvents {
    @Override
    public void mayNotReproduce(String reason) {
      nondeterminism.add(reason);
    }

    @Override
    public void exited(NodeExit exit) {}

    @Override
    public void lost(String reason) {}
  }
}

package dev.faultline.harness.simulation.programs;

import dev.faultline.harness.EnvironmentException;
import dev.faultline.harness.simulation.SimulationContext;
import dev.faultline.harness.system.Launch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * One Linux program in a dedicated simulation, with a fixed seed and no faults.
 *
 * @param inputs see {@link SimulationContext#inputDirectories}
 * @param data its working directory, to which it may write
 * @param log the file that receives its output
 */
public record SingleProgram(
    String node, Launch launch, List<Path> inputs, ScratchPaths scratch, Path data, Path log) {

  /**
   * Returns the program's exit code; empty if it blocks forever or exceeds a virtual {@code
   * timeout}.
   *
   * @param onNondeterminism receives each reason why another run may differ
   * @param onHostFile receives each file of the host that the program used
   */
  public OptionalInt run(
      Duration timeout, Consumer<String> onNondeterminism, Consumer<Path> onHostFile)
      throws EnvironmentException, IOException {
    return execute(timeout, onNondeterminism, onHostFile, setup -> setup);
  }

  /** Like {@link #run}, for the program of {@code container}. */
  OptionalInt runIn(NodeContainer container, Duration timeout)
      throws EnvironmentException, IOException {
    return execute(timeout, reason -> {}, file -> {}, setup -> setup.in(container));
  }

  private OptionalInt execute(
      Duration timeout,
      Consumer<String> onNondeterminism,
      Consumer<Path> onHostFile,
      UnaryOperator<NodeMachine.Setup> configure)
      throws EnvironmentException, IOException {
    IsolatedSimulation simulation =
        IsolatedSimulation.create(log.resolveSibling(""), inputs, onNondeterminism, onHostFile);
    CompletableFuture<Integer> exit = new CompletableFuture<>();
    try (NodePrograms.Machines machines =
        NodePrograms.require().begin(simulation.context(), simulation.network(), scratch)) {
      NodeMachine machine =
          machines.initializationMachine(
              configure.apply(
                  new NodeMachine.Setup(
                      node,
                      launch,
                      data,
                      data,
                      log,
                      simulation.clock(),
                      exit::complete,
                      () -> {})));
      simulation.run(machine, timeout, exit::isDone);
    }

    return exit.isDone() ? OptionalInt.of(exit.join()) : OptionalInt.empty();
  }
}

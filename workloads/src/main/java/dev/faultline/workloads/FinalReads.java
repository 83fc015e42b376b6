package dev.faultline.workloads;

import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Generators;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** Generators for the final reads of a run, which are sent through every node. */
public final class FinalReads {

  private static final int MAX_ATTEMPTS = 5;
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);
  private static final Duration TIME_LIMIT = Duration.ofSeconds(30);

  private FinalReads() {}

  /**
   * Returns a generator that performs {@code reads} through every node that has a client thread.
   * Each read is tried up to five times, and the phase is limited to 30 seconds.
   *
   * @param nodes the number of nodes; thread {@code t} is connected to node {@code t % nodes}
   */
  public static Generator onEachNode(int nodes, List<? extends Operation> reads) {
    return onEachNode(nodes, reads, MAX_ATTEMPTS, TIME_LIMIT);
  }

  /**
   * Returns a generator that performs {@code operations} through every node that has a client
   * thread, retrying those that do not succeed.
   *
   * @param nodes the number of nodes; thread {@code t} is connected to node {@code t % nodes}
   * @param tries the maximum number of attempts per operation
   * @param limit the time limit for the whole phase
   */
  public static Generator onEachNode(
      int nodes, List<? extends Operation> operations, int tries, Duration limit) {
    return onEachNode(nodes, Generators.of(operations).untilOk(tries, RETRY_DELAY), limit);
  }

  /**
   * Returns a generator that runs a copy of {@code generator} against every node that has a client
   * thread.
   *
   * @param nodes the number of nodes; thread {@code t} is connected to node {@code t % nodes}
   * @param limit the time limit for the whole phase
   */
  public static Generator onEachNode(int nodes, Generator generator, Duration limit) {
    Generator[] perNode = new Generator[nodes];
    Arrays.setAll(perNode, node -> generator.onThreads(thread -> thread % nodes == node));
    return Generators.any(perNode).timeLimit(limit);
  }
}

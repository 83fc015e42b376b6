package dev.faultline.workloads;

import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Generators;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** Generators for the final reads of a run, which are sent through every node. */
public final class FinalReads {

  private static final int TRIES = 5;
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private FinalReads() {}

  /**
   * Returns a generator that performs {@code reads} through every node that has a client thread.
   * Each read is tried up to five times, and the phase is limited to 30 seconds.
   *
   * @param nodes the number of nodes; thread {@code t} is connected to node {@code t % nodes}
   */
  public static Generator throughEach(int nodes, List<? extends Operation> reads) {
    return throughEach(nodes, reads, TRIES, LIMIT);
  }

  /**
   * Returns a generator that performs {@code operations} through every node that has a client
   * thread, retrying those that do not succeed.
   *
   * @param nodes the number of nodes; thread {@code t} is connected to node {@code t % nodes}
   * @param tries the maximum number of attempts per operation
   * @param limit the time limit for the whole phase
   */
  public static Generator throughEach(
      int nodes, List<? extends Operation> operations, int tries, Duration limit) {
    return throughEach(nodes, Generators.of(operations).untilOk(tries, PAUSE), limit);
  }

  /**
   * Returns a generator that runs a copy of {@code each} against every node that has a client
   * thread.
   *
   * @param nodes the number of nodes; thread {@code t} is connected to node {@code t % nodes}
   * @param limit the time limit for the whole phase
   */
  public static Generator throughEach(int nodes, Generator each, Duration limit) {
    Generator[] perNode = new Generator[nodes];
    Arrays.setAll(perNode, node -> each.onThreads(thread -> thread % nodes == node));
    return Generators.any(perNode).timeLimit(limit);
  }
}

package dev.faultline.harness.interpreter;

import dev.faultline.checkers.Labelled;
import dev.faultline.workloads.client.ClientFactory;
import java.time.Duration;
import java.util.List;

/**
 * Configures the client threads and their assignment to nodes.
 *
 * @param nodes the node names; thread {@code t} starts with node {@code t % nodes.size()}
 * @param concurrency the number of threads, each with at most one operation in progress
 */
public record InterpreterSettings(
    List<String> nodes, int concurrency, Duration openDeadline, ClientRouting routing) {

  public enum ClientRouting implements Labelled {

    /**
     * A thread uses the same node for the whole run, so that every node always receives requests.
     */
    PINNED,

    /**
     * A thread switches to the next node after an operation is rejected or unanswered, like a
     * client that is configured with several endpoints.
     */
    ROAMING
  }

  /**
   * The source of a thread's clients.
   *
   * @param factory opens the clients; the interpreter does not close it
   * @param operationDeadline the time limit for an operation once it has been passed to a client;
   *     longer than the client's own timeout, whose error is more informative
   */
  public record ClientSource(ClientFactory factory, Duration operationDeadline) {}

  /** Returns the node that {@code thread} uses after switching nodes {@code nodeOffset} times. */
  String nodeOf(int thread, int nodeOffset) {
    return nodes.get((thread % nodes.size() + nodeOffset) % nodes.size());
  }
}

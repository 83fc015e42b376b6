package dev.faultline.harness.system;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;

/**
 * Tries an action on each node in turn until it succeeds, for requests that any node can serve for
 * the whole cluster.
 */
public final class NodeFailover {

  private NodeFailover() {}

  /** The action to try on one node. It throws if it fails. */
  public interface Attempt {
    void run(String node, InetSocketAddress address) throws Exception;
  }

  /**
   * Blocks until {@code attempt} has succeeded on one of the nodes.
   *
   * @param failureMessage the error message to use if it fails on all nodes
   * @throws IOException if it fails on all nodes, with each node's failure as a suppressed
   *     exception
   */
  public static void tryEach(
      Map<String, InetSocketAddress> nodes, String failureMessage, Attempt attempt)
      throws IOException {
    IOException failure = new IOException(failureMessage);
    for (Map.Entry<String, InetSocketAddress> node : nodes.entrySet()) {
      try {
        attempt.run(node.getKey(), node.getValue());
        return;
      } catch (Exception e) {
        failure.addSuppressed(e);
      }
    }
    throw failure;
  }
}

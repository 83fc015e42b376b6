package dev.faultline.workloads.client;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Opens clients of one system under test. Safe for use by several threads. */
public interface ClientFactory extends AutoCloseable {

  /** Returns the operations that the system supports. */
  Set<Class<? extends Operation>> supports();

  /**
   * Opens a client that talks only to {@code node}, over a dedicated connection. Does not block. If
   * the node is unreachable, the client's operations fail, not this call.
   */
  CompletionStage<Client> open(String node);

  /**
   * Returns whether an operation can succeed only if the client's node responds. That is not so if
   * the client library uses the node merely to discover the cluster. If this returns true, a
   * success through a killed or paused node shows that the fault had no effect.
   */
  default boolean dependsOnNode() {
    return false;
  }

  /**
   * Finds out whether {@code probe} fails within the client library without involving {@code node},
   * as with an exhausted connection pool. If so, completes with a description, and the cluster's
   * failure to serve is inconclusive. Called only after a wait for the cluster has timed out. May
   * execute {@code probe} repeatedly. Does not block.
   */
  default CompletionStage<Optional<String>> diagnose(String node, Operation probe) {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /** Closes the resources that this factory's clients share. */
  @Override
  void close();
}

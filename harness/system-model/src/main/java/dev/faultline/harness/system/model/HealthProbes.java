package dev.faultline.harness.system.model;

import dev.faultline.harness.system.HealthCheck;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Checks that the nodes of one role respond. A stage completes exceptionally if the node is
 * unhealthy, or does not respond within the timeout.
 */
public interface HealthProbes {

  /** Checks that the node with these addresses is ready to serve. */
  CompletionStage<Void> checkHealth(
      InetSocketAddress client, Optional<InetSocketAddress> metrics, Duration timeout);

  /**
   * Sends {@code payloadBytes} to a peer port, possibly through a link proxy. Completes with the
   * round-trip time in nanoseconds.
   */
  CompletionStage<Long> probePeer(InetSocketAddress address, int payloadBytes, Duration timeout);

  /**
   * Returns the health check as data, which a simulator can execute in its own way. Empty if the
   * check is code.
   */
  default Optional<HealthCheck> declaredCheck() {
    return Optional.empty();
  }
}

package dev.faultline.harness.system.model;

import dev.faultline.harness.system.SystemUnderTest;
import dev.faultline.workloads.client.ClientFactory;
import dev.faultline.workloads.grpc.ClientLoop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;

/**
 * The ability of a driver to run on a simulator's event loop, without threads or the JDK's sockets.
 * Linux programs are then simulated without a patched JVM.
 */
public interface EventLoopDriver extends Ability {

  /** Returns the ALPN name, such as {@code h2}, that the loop negotiates if the run uses TLS. */
  default String applicationProtocol() {
    return "http/1.1";
  }

  /** Returns clients that use only the sockets and timers of {@code loop}. */
  ClientFactory clients(
      ClientLoop loop, Map<String, InetSocketAddress> endpoints, Duration timeout);

  /** Returns such a status probe. Called only if the driver reports the status of nodes. */
  SystemUnderTest.StatusProbe statusProbe(
      ClientLoop loop, Map<String, InetSocketAddress> endpoints);

  /** Returns whether the event loop is used even if simulated threads are available. */
  default boolean prefersEventLoop() {
    return false;
  }

  /** Returns whether the system's other probes and requests need simulated threads nevertheless. */
  default boolean needsThreads() {
    return false;
  }
}

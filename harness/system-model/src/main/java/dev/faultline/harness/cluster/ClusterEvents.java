package dev.faultline.harness.cluster;

import dev.faultline.checkers.faults.BackgroundFault;
import dev.faultline.checkers.faults.DiskLoss;
import java.nio.file.Path;
import java.util.List;

/**
 * A listener for events that a cluster raises on its own. Methods may be called on any thread, and
 * must not block.
 */
public interface ClusterEvents {

  /** Reports a progress message for the user about a step that may take a while. */
  default void progress(String message) {}

  /** Reports that a node exited unexpectedly. */
  void exited(NodeExit exit);

  /**
   * Reports a brief simulated power failure of {@code nodes} that cannot report it themselves.
   * Unlike the other methods, this one is called on the scheduler's thread.
   */
  default void powerFailed(List<String> nodes) {}

  /** Reports a fault of the in-process simulator. It is called on the scheduler's thread too. */
  default void injected(BackgroundFault fault) {}

  /**
   * Reports that the seed may not reproduce this simulated run.
   *
   * @param reason a description for the user, which names the node
   */
  default void mayNotReproduce(String reason) {}

  /** Reports a file of the host that a simulated program has executed, or has tried to open. */
  default void usedHostFile(Path file) {}

  /**
   * Reports that a simulator accepted a call or an option without implementing it.
   *
   * @param feature its name, such as {@code SO_KEEPALIVE}
   */
  default void featureIgnored(String feature) {}

  /** Reports what a power loss has done to a node's disk. */
  default void diskLost(String node, List<DiskLoss> losses) {}

  /** Reports why a power loss could not undo some of a node's unsynced changes. */
  default void writesKept(String node, String reason) {}

  /**
   * Reports that the cluster's infrastructure, such as the container engine, has failed. Later
   * observations say nothing about the system under test.
   *
   * @param reason a description for the user
   */
  void lost(String reason);
}

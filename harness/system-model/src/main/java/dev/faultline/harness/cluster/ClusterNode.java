package dev.faultline.harness.cluster;

import dev.faultline.harness.commands.CommandRunner;
import dev.faultline.harness.system.FaultedNode;
import dev.faultline.nemeses.ClockReading;
import dev.faultline.nemeses.ClockState;
import dev.faultline.nemeses.Corruption;
import dev.faultline.nemeses.Damage;
import dev.faultline.nemeses.DiskState;
import dev.faultline.nemeses.NodeCondition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A node that runs outside this JVM, across all its restarts. Its methods are idempotent and may
 * block briefly. They are called on a single thread, which lives as long as the cluster.
 */
public interface ClusterNode {

  /** Starts the node with its existing data, unless it is already running. */
  void start() throws IOException;

  /** A state that a node must reach before the nodes that depend on it are started. */
  enum Milestone {
    /** The node has been started. */
    STARTED,
    /** The node reports that it is healthy. */
    HEALTHY,
    /** The node has exited successfully. */
    COMPLETED
  }

  /** Returns this node's dependencies at cluster startup: the required milestone, by node name. */
  default Map<String, Milestone> startDependencies() {
    return Map.of();
  }

  /**
   * Returns whether this node, which has been started, has reached {@code milestone}.
   *
   * @throws IOException if it never will; the message gives the reason
   */
  default boolean hasReached(Milestone milestone) throws IOException {
    return milestone == Milestone.STARTED;
  }

  /** Kills the node immediately and waits until it has exited. */
  void kill() throws IOException;

  /** Suspends the node and waits until it has stopped running. */
  void pause() throws IOException;

  /** Resumes a paused node. */
  void resume() throws IOException;

  /** Observes and returns the node's current condition. */
  NodeCondition condition() throws IOException;

  /** Returns a runner for the test commands that this node may contain, if it supports them. */
  default Optional<CommandRunner> commands() {
    return Optional.empty();
  }

  /**
   * Returns whether the node's own health check shows it to be healthy. If false, the system's
   * health check is used instead.
   *
   * @throws IOException if the node is known to be unhealthy; the message gives the reason
   */
  default boolean reportsHealth() throws IOException {
    return false;
  }

  /** Returns the running node's identifiers on this machine; see {@link FaultedNode}. */
  default Map<String, String> handles() throws IOException {
    return Map.of();
  }

  /** Disconnects the node from the network, if it has its own network interface. */
  default void unplug() throws IOException {
    throw new UnsupportedOperationException("this node has no network of its own");
  }

  /** Reconnects the node to the network. */
  default void plugIn() throws IOException {
    throw new UnsupportedOperationException("this node has no network of its own");
  }

  /** Returns whether the user has allowed faults to set the clock of the node's host. */
  default boolean mayChangeHostClock() {
    return false;
  }

  /**
   * Sets the node's clocks to {@code state}.
   *
   * @throws UnsupportedOperationException if they cannot be controlled externally
   */
  default void setClock(ClockState state) throws IOException {
    throw new UnsupportedOperationException("the clocks of this node cannot be set");
  }

  /**
   * Reads the node's clocks.
   *
   * @throws UnsupportedOperationException if they cannot be controlled externally
   */
  default ClockReading readClock() throws IOException {
    throw new UnsupportedOperationException("the clocks of this node cannot be read");
  }

  /** Sets how the node is allowed to exit on its own. Any other exit is reported as unexpected. */
  void setAllowedExit(AllowedExit exits) throws IOException;

  /** Kills the node and erases its data. */
  default void erase() throws IOException {
    throw new UnsupportedOperationException("this node cannot be replaced");
  }

  /**
   * Starts the node so that it joins {@code members}, which includes the node itself. An empty list
   * starts it as a founding member. Does nothing if it is already running.
   */
  default void join(List<String> members) throws IOException {
    throw new UnsupportedOperationException("this node cannot be replaced");
  }

  /**
   * Sets the node's disk to {@code state}, if it supports disk faults. A node that has received a
   * disk error is allowed a short time in which to exit because of it.
   */
  default void setDisk(DiskState state) throws IOException {
    throw new UnsupportedOperationException("the disk of this node cannot be made to fail");
  }

  /**
   * Probes the node's disk with a write and returns the observed state, if it supports disk faults.
   */
  default DiskState probeDisk() throws IOException {
    throw new UnsupportedOperationException("the disk of this node cannot be made to fail");
  }

  /**
   * Asks the node to shut down, and does not wait. Its exit then counts as requested, unless a
   * crash signal causes it.
   */
  default void terminate() throws IOException {
    throw new UnsupportedOperationException("this node cannot be upgraded");
  }

  /** Returns how long a shutdown may take, if the system defines that. Any thread may call this. */
  default Optional<Duration> stopGracePeriod() {
    return Optional.empty();
  }

  /** Selects the new or the original version for the next starts. The node must be down. */
  default void install(boolean upgraded) throws IOException {
    throw new UnsupportedOperationException("this node cannot be upgraded");
  }

  /**
   * Passes the node's data directory to {@link Corruption#backUp}. The node may be running. Called
   * on any thread.
   */
  default void backUp(Corruption corruption) throws IOException {
    throw new UnsupportedOperationException("the data of this node cannot be read");
  }

  /** Damages the node's data. The node must be down. Called on any thread. */
  default Optional<Damage> corrupt(Corruption corruption) throws IOException {
    throw new UnsupportedOperationException("the data of this node cannot be damaged");
  }

  /** Stops the node permanently, gracefully if possible, and waits until it has exited. */
  void shutDown() throws IOException;
}

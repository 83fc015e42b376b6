package dev.faultline.harness.system;

import dev.faultline.raft.log.LogDirectory;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The simulated environment of a {@link SimulatedNode}: its clocks, randomness, timers, network and
 * disk. It is confined to the simulation's single thread. A node must obtain all randomness, time
 * and scheduling from its machine, or runs will not be reproducible.
 *
 * <p>A machine crash cancels all of the node's pending tasks, and discards writes that had not
 * reached the disk.
 */
public interface SimulatedMachine {

  /** Returns the name of the node. */
  String node();

  /** Returns the names of all nodes of the cluster, this one included, in order. */
  List<String> nodes();

  /**
   * Returns whether the node should join a running cluster if its disk is empty. Otherwise all
   * nodes start together.
   */
  default boolean joins() {
    return false;
  }

  /** Returns the time of the machine's monotonic clock, which drifts slightly. */
  long nowNanos();

  /**
   * Returns the time of the machine's wall clock, in nanoseconds since the simulation began. It can
   * jump forward and backward.
   */
  long wallNanos();

  /**
   * Returns the simulation's true time. It is meant for observers only, since a real node could not
   * know it.
   */
  long trueTimeNanos();

  /** Returns the generator that the node must use for all random choices. */
  RandomGenerator random();

  /**
   * Returns 64 random bits for symmetry breaking, such as a randomized election timeout. The
   * simulator may give several nodes the same value more often than chance would.
   */
  long draw();

  /**
   * Runs {@code task} when the machine's clock reaches {@code timeNanos}, or as soon as possible if
   * it already has.
   */
  void at(long timeNanos, Runnable task);

  /**
   * Sends {@code message} to a peer. It may be delayed, duplicated, reordered or lost. The caller
   * must not modify it afterwards.
   *
   * @param sizeBytes the message's size if it were serialized
   */
  void send(String peer, Object message, int sizeBytes);

  /** Returns the node's data directory. Synced data survives a crash. */
  LogDirectory disk();

  /** Returns a second durable store, which holds objects instead of bytes. */
  SimulatedJournal journal();

  /**
   * Runs {@code task} once everything synced so far has reached the disk. The node continues with
   * other work in the meantime.
   */
  void onceDurable(Runnable task);

  /**
   * Simulates blocking in {@code fsync} until everything synced so far has reached the disk. The
   * node does nothing else in the meantime, and its subsequent messages and responses are delayed
   * until the disk has finished.
   */
  void awaitDurable();

  /**
   * Reports an event to the cluster's observers, if there are any. This does not affect the
   * simulation.
   *
   * @param event creates the event; called only if there is an observer
   */
  void report(Supplier<? extends NodeEvent> event);

  /**
   * Asserts an agreement invariant across all nodes and all their restarts: every fact reported for
   * the same subject must be equal. A node that reports a conflicting fact is stopped immediately.
   *
   * @param subject the subject, such as a term; a {@link SafetyInvariant.Subject} also provides it
   *     in structured form
   * @param fact the fact, such as the leader of that term
   */
  void hold(SafetyInvariant invariant, Object subject, Object fact);

  /**
   * Asserts an agreement invariant that is identified only by its text.
   *
   * @param invariant a short statement of the invariant, including its name in the protocol's paper
   */
  default void hold(String invariant, Object subject, Object fact) {
    hold(SafetyInvariant.of(invariant), subject, fact);
  }

  /**
   * Returns the single instance of {@code type} that all nodes share across restarts, for checking
   * invariants that need more than equality of facts. Code that detects a violation throws a {@link
   * InvariantViolationException}. Nodes must not communicate through this object.
   *
   * @param factory creates the instance on first use
   */
  <T> T shared(Class<T> type, Supplier<T> factory);

  /**
   * Records that a coverage point was reached: a situation that bugs depend on and that does not
   * occur in every run, such as a leader stepping down while reads are pending.
   *
   * @param coveragePoint one of the system's {@linkplain SimulatedSystem#coveragePoints coverage
   *     points}
   */
  void reached(String coveragePoint);
}

package dev.faultline.harness.system;

/**
 * A listener that receives the events of a simulated cluster's nodes, in order. There is always
 * one, and it is the simulated machines that notify it, so a node cannot detect whether it is
 * observed.
 */
@FunctionalInterface
public interface NodeWatch {

  /** A listener that ignores all events. Events are not even created for it. */
  NodeWatch NONE = _ -> {};

  /** Receives the next event. */
  void onEvent(NodeEvent event);

  /** Returns whether this listener needs an event for each system call and each thread switch. */
  default boolean observesThreads() {
    return !equals(NONE);
  }

  /**
   * Called once, when the clients start. {@code nanos} is the time of the simulation that histories
   * and findings call 0.
   */
  default void clientsStarted(long nanos) {}
}

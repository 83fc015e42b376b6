package dev.faultline.harness.system;

/**
 * An event on a simulated node. It is reported immediately: before any invariant check sees it, and
 * before another node or a client can learn of it. Times are the simulation's true time, not the
 * node's clock.
 */
public interface NodeEvent {

  /** Returns when it happened. */
  long nanos();

  /** Returns the name of the node. */
  String node();

  /**
   * The node started or restarted.
   *
   * @param incarnation the incarnation number, starting at 1
   * @param repaired whether the previous incarnation ended because of a disk fault that has since
   *     been repaired
   */
  record Started(long nanos, String node, int incarnation, boolean repaired) implements NodeEvent {}

  /** The node crashed by throwing {@code cause}. */
  record Failed(long nanos, String node, Throwable cause) implements NodeEvent {}

  /**
   * The node sent a message, which may be lost.
   *
   * @param sizeBytes the message's size if it were serialized
   */
  record Sent(long nanos, String node, String peer, Object message, int sizeBytes)
      implements NodeEvent {}

  /** A thread of an unmodified server ran until it blocked. */
  record ThreadRan(long nanos, String node, String thread) implements NodeEvent {}

  /**
   * A thread of an unmodified server was preempted after running for too long.
   *
   * @param location the method and line at which it was preempted
   */
  record Preempted(long nanos, String node, String thread, String location) implements NodeEvent {}

  /**
   * A system call by a thread of an unmodified program returned.
   *
   * @param call a human-readable description of the call and its result
   */
  record SyscallReturned(long nanos, String node, String thread, String call) implements NodeEvent {
    /** Precedes the bytes that a call has written, which end its description as ISO 8859-1. */
    public static final String DATA = ", bytes ";
  }
}

package dev.faultline.harness.simulation;

import dev.faultline.harness.simulation.sites.StackFrame;
import dev.faultline.harness.system.NodeEvent;
import java.util.List;

/**
 * An event of the simulated network, a simulated disk or a program. Only a {@link Tracer} receives
 * these. File names are relative to the node's data directory.
 */
public sealed interface TraceEvent extends NodeEvent {

  /**
   * One direction of a TCP connection, or the path of one UDP datagram.
   *
   * @param connection a positive number that the two directions of a connection share
   * @param isFromClient whether the sender opened the connection
   */
  record Flow(
      int connection,
      boolean isDatagram,
      boolean isFromClient,
      String from,
      int fromPort,
      String to,
      int toPort) {}

  /**
   * A program wrote to a socket.
   *
   * @param id the number of the segment, counting from 0 in each run
   */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  record SegmentSent(long nanos, String node, int id, Flow flow, byte[] data)
      implements TraceEvent {}

  /** A segment reached an open socket. There is no such event for a segment that is lost. */
  record SegmentArrived(long nanos, String node, int id) implements TraceEvent {}

  /**
   * A program consumed the next {@code count} bytes of a TCP connection.
   *
   * @param isFromClient whether they were sent by the side that opened the connection
   */
  record BytesRead(long nanos, String node, int connection, boolean isFromClient, int count)
      implements TraceEvent {}

  /** A message that {@code peer} {@linkplain NodeEvent.Sent sent} reached an in-process node. */
  record MessageArrived(long nanos, String node, String peer, Object message)
      implements TraceEvent {}

  /**
   * A program is about to change a file or directory.
   *
   * @param call {@code write}, {@code resize}, {@code create} or {@code remove}
   * @param offset the start of a write, or the new size after a resize
   */
  record FileChanged(long nanos, String node, String call, String file, long offset, long length)
      implements TraceEvent {}

  /** A program is about to rename a file or directory. */
  record FileRenamed(long nanos, String node, String from, String to) implements TraceEvent {}

  /**
   * A program began to sync a file or directory.
   *
   * @param id the number of the sync on this disk
   */
  record SyncBegan(long nanos, String node, long id, String file) implements TraceEvent {}

  /** A sync returned. There is no such event if the program ends first. */
  record SyncEnded(long nanos, String node, long id, boolean succeeded) implements TraceEvent {}

  /**
   * A Linux program called a function for the first time in a {@link Tracer.CallWindow}.
   *
   * @param stack the function and its callers, without those inside libraries
   */
  record FunctionEntered(long nanos, String node, List<StackFrame> stack) implements TraceEvent {}

  /** A disk lost power. {@code files} lists the files whose contents changed as a result. */
  record PowerLost(long nanos, String node, List<FileLoss> files) implements TraceEvent {}

  /**
   * The effect of a power loss on one file.
   *
   * @param sizeBefore the size that the program saw, or -1 if the file had been removed
   * @param sizeAfter the size after the power loss, or -1 if the file no longer exists
   * @param ranges the ranges whose contents were lost, in order
   * @param sample the first bytes of the first range, as the program had written them
   */
  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  record FileLoss(
      String file, long sizeBefore, long sizeAfter, List<ByteRange> ranges, byte[] sample) {}

  /** The bytes of a file from offset {@code from} up to, but not including, {@code to}. */
  record ByteRange(long from, long to) {}
}

package dev.faultline.harness.simulation;

import dev.faultline.harness.simulation.sites.StackFrame;
import java.nio.file.Path;
import java.util.List;

/**
 * The threads of a simulated node at one instant.
 *
 * @param threads all threads of all its processes; empty if the node is down or has no threads
 * @param cores the core files that were written, one per Linux process
 */
public record NodeSnapshot(List<ThreadStack> threads, List<Core> cores) {

  /** The name of the copy of the node's data directory, next to its core files. */
  public static final String DATA = "data";

  /**
   * The name of the directory with the files that a container has written outside {@link #DATA}.
   */
  public static final String CONTAINER = "container";

  /** The snapshot of a node without threads. */
  public static final NodeSnapshot EMPTY = new NodeSnapshot(List.of(), List.of());

  /**
   * One thread.
   *
   * @param title its name or id, and its state
   * @param frames its stack, innermost frame first
   */
  public record ThreadStack(String title, List<StackFrame> frames) {}

  /** A core file, and the executable of the process. */
  public record Core(Path file, Path program) {}
}

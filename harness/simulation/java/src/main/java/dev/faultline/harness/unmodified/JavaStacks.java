package dev.faultline.harness.unmodified;

import dev.faultline.harness.simulation.sites.StackFrame;
import dev.faultline.harness.unmodified.hooks.Jdk;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Takes the stacks of simulated Java threads, innermost frame first. That never blocks them. */
final class JavaStacks {

  private static final String SIMULATOR_PACKAGE = "dev.faultline.harness.";

  private JavaStacks() {}

  /** Returns the stack of the simulated thread that calls this. */
  static List<StackFrame> current() {
    return frames(new Throwable().getStackTrace());
  }

  /**
   * Returns the stack of a simulated thread that is not running.
   *
   * @param thread the program's thread, or the virtual thread that runs it
   */
  static List<StackFrame> of(Thread thread) {
    return frames(Objects.requireNonNullElse(Jdk.backing(thread), thread).getStackTrace());
  }

  /** Converts a stack trace, and omits the frames that a real JVM would not have. */
  static List<StackFrame> frames(StackTraceElement[] trace) {
    List<StackFrame> frames = new ArrayList<>(trace.length);
    for (StackTraceElement each : trace) {
      if (!isSimulatorFrame(each)) {
        frames.add(
            new StackFrame(
                each.getClassName() + "." + each.getMethodName(),
                Objects.requireNonNullElse(each.getFileName(), ""),
                Math.max(0, each.getLineNumber()),
                Objects.requireNonNullElse(each.getModuleName(), ""),
                0));
      }
    }
    return frames;
  }

  /** The simulator's classes are in the JDK's loaders. A test's program may share their package. */
  private static boolean isSimulatorFrame(StackTraceElement frame) {
    String loader = frame.getClassLoaderName();
    return frame.getClassName().startsWith("java.lang.VirtualThread")
        || (frame.getClassName().startsWith(SIMULATOR_PACKAGE)
            && (frame.getModuleName() != null || "app".equals(loader)));
  }
}

package dev.faultline.harness.unmodified;

import dev.faultline.harness.loop.VirtualScheduler;
import dev.faultline.harness.simulation.programs.ProgramLoop;
import dev.faultline.harness.unmodified.hooks.Hooks;
import dev.faultline.harness.unmodified.hooks.Statics;
import dev.faultline.harness.unmodified.hooks.Threads;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The event loop of a patched JVM. It runs on several platform threads, one at a time, because a
 * simulated thread that blocks with a native frame on its stack, for example in a class
 * initializer, pins its carrier thread.
 */
final class CarrierLoop extends ProgramLoop {

  private static final ThreadMXBean THREAD_BEAN = ManagementFactory.getThreadMXBean();

  /**
   * A thread that waits for input, as a worker does for its next job, counts as runnable and keeps
   * its stream locked. Simulated threads never use such a stream.
   */
  private static final Pattern INPUT_CLASS =
      Pattern.compile("java\\.(io|lang)\\.[\\w$]*(Reader|InputStream)");

  CarrierLoop(VirtualScheduler scheduler) {
    super(scheduler);
  }

  /**
   * Returns whether a thread outside the event loop holds a monitor and is not waiting, so that it
   * will soon release it.
   */
  static boolean isMonitorHeldOutside() {
    for (ThreadInfo thread : dumpRealThreads()) {
      boolean waits =
          thread.getThreadState() == Thread.State.WAITING
              || thread.getThreadState() == Thread.State.TIMED_WAITING;
      if (!waits
          && !thread.getThreadName().equals(THREAD_NAME)
          && Arrays.stream(thread.getLockedMonitors())
              .anyMatch(monitor -> !INPUT_CLASS.matcher(monitor.getClassName()).matches())) {
        return true;
      }
    }
    return false;
  }

  private static ThreadInfo[] dumpRealThreads() {
    // A dump takes the identity hashes of other threads' locks. If they counted for the running
    // process, its own hashes would depend on what those threads happen to be doing.
    int process = Statics.process;
    Statics.process = 0;
    Threads.showsRealThreads = true;
    try {
      return THREAD_BEAN.dumpAllThreads(true, false);
    } finally {
      Threads.showsRealThreads = false;
      Statics.process = process;
    }
  }

  /** A carrier thread that runs the event loop. */
  private static final class LoopCarrier extends Hooks.Carrier {

    final CarrierLoop loop;

    LoopCarrier(CarrierLoop loop) {
      super(loop, THREAD_NAME);
      this.loop = loop;
    }
  }

  @Override
  protected Thread newThread() {
    return new LoopCarrier(this);
  }

  @Override
  protected String describeRunning() {
    return JavaThreadScheduler.describeRunningThread();
  }

  @Override
  protected StackTraceElement[] stackOf(Thread carrier) {
    return Objects.requireNonNullElse(JavaThreadScheduler.runningThread(), carrier).getStackTrace();
  }

  @Override
  protected String describeLocation(StackTraceElement[] trace) {
    return innermostApplicationFrame(trace);
  }

  /**
   * Hands the loop over to {@code next}, which is about to be released. This must be a task's last
   * action.
   */
  static void handOverToCarrier(Hooks.Carrier next) {
    ((LoopCarrier) next).loop.handOverTo(next);
  }

  /** Continues the loop on a new carrier thread, because {@code waiting} is about to block. */
  static void continueOnNewCarrier(Hooks.Carrier waiting) {
    ((LoopCarrier) waiting).loop.continueOnNewThread();
  }

  /**
   * Returns the innermost frame of a stack trace that belongs to neither the JDK nor the simulator.
   */
  static String innermostApplicationFrame(StackTraceElement[] trace) {
    for (StackTraceElement frame : trace) {
      if (frame.getModuleName() == null
          && !frame.getClassName().startsWith(CarrierLoop.class.getPackageName())
          && !frame.getClassName().startsWith(ProgramLoop.class.getPackageName())) {
        return frame.toString();
      }
    }
    return trace.length == 0 ? "native code" : trace[0].toString();
  }
}

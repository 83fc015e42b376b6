package dev.faultline.harness.simulation;

import dev.faultline.harness.simulation.sites.StackFrame;
import dev.faultline.harness.simulation.sites.ThreadStall;
import dev.faultline.harness.system.NodeWatch;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A watch that also receives {@link TraceEvent}s, and can suppress individual faults. A tracer that
 * suppresses nothing does not change the run.
 *
 * <p>Its methods are called synchronously, by one thread at a time. That may be a thread of a
 * simulated Java server, so they must not block, read clocks or use identity hash codes.
 */
public interface Tracer extends NodeWatch {

  /** Returns {@code watch} if it is a tracer, and otherwise null. */
  static @Nullable Tracer of(NodeWatch watch) {
    return watch instanceof Tracer tracer ? tracer : null;
  }

  /**
   * Called when the simulator has decided to inject {@code fault}. Returns false to suppress it.
   * The simulator consumes the same random numbers either way.
   */
  boolean allows(InjectedFault fault);

  /** Returns whether {@code watch} lets a thread stall. Only a tracer can suppress that. */
  static boolean allowsStall(NodeWatch watch, ThreadStall stall) {
    return !(watch instanceof Tracer tracer)
        || tracer.allows(
            new InjectedFault(
                stall.nanos(),
                InjectedFault.Kind.THREAD_STALL,
                stall.node(),
                stall.function(),
                stall.durationNanos()));
  }

  /** A tracer does not need the many events about threads and their system calls. */
  @Override
  default boolean observesThreads() {
    return false;
  }

  /** Called whenever the rates of background faults change. */
  default void onRates(SimulatorFaultRates rates) {}

  /** Returns whether this tracer asks for stacks, which makes system calls slower. */
  default boolean capturesStacks() {
    return false;
  }

  /**
   * Registers a simulator's access to stacks.
   *
   * @param source returns the stack of the thread that causes the current event, innermost frame
   *     first; empty if no thread of that simulator causes it
   */
  default void addStackSource(Supplier<List<StackFrame>> source) {}

  /**
   * Registers a simulator's access to its running thread.
   *
   * @param source returns an object whose identity stands for the thread that causes the current
   *     event; null if no thread of that simulator causes it
   */
  default void addThreadSource(Supplier<@Nullable Object> source) {}

  /**
   * Returns the intervals in which Linux programs report the first call of each of their functions,
   * as {@link TraceEvent.FunctionEntered}. The result must not change during a run.
   */
  default List<CallWindow> callWindows() {
    return List.of();
  }

  /** A closed interval of the simulator's time on one node. */
  record CallWindow(String node, long fromNanos, long toNanos) {

    /** Returns whether a moment on the node {@code name} lies in this window. */
    public boolean contains(String name, long nanos) {
      return fromNanos <= nanos && nanos <= toNanos && node.equals(name);
    }
  }
}

package dev.faultline.harness.explain;

import dev.faultline.harness.simulation.InjectedFault;
import dev.faultline.harness.simulation.MachineEvent;
import dev.faultline.harness.simulation.SimulatorFault;
import dev.faultline.harness.simulation.SimulatorFaultRates;
import dev.faultline.harness.simulation.TraceEvent;
import dev.faultline.harness.simulation.Tracer;
import dev.faultline.harness.simulation.programs.ClientHost;
import dev.faultline.harness.simulation.sites.StackFrame;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.NodeWatch;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the network traffic, disk calls and random faults of a replay, without changing it. All
 * analysis happens afterwards, because these methods can run on the threads of a simulated server.
 */
final class Capture implements Tracer {

  /** The limit for the memory that the events take. Later events are dropped. */
  private static final long MAX_BYTES = 200_000_000;

  private static final int BYTES_PER_EVENT = 100;

  /**
   * A recorded event.
   *
   * @param order its position among all entries, which also orders those with the same time
   * @param nanos its time on the run's clock
   * @param stack the stack of the thread that caused it; empty if it is unknown
   * @param thread stands for that thread by its identity; null if it is unknown
   */
  record Entry(
      int order, long nanos, NodeEvent event, List<StackFrame> stack, @Nullable Object thread) {}

  private final long offsetNanos;
  private final long violationNanos;
  private final NodeWatch delegate;
  private final List<Entry> entries = new ArrayList<>();
  private final List<InjectedFault> faults = new ArrayList<>();
  private final Set<SimulatorFault> enabledFaults = EnumSet.noneOf(SimulatorFault.class);
  private final List<Supplier<List<StackFrame>>> stackSources = new ArrayList<>();
  private final List<Supplier<@Nullable Object>> threadSources = new ArrayList<>();
  private final Runnable onViolation;
  private boolean isPastViolation;
  private long estimatedMemoryBytes;
  private long lastNanos;

  /**
   * Creates an empty capture.
   *
   * @param offsetNanos the simulator's time at which the run's clock shows 0
   * @param violationNanos the time on the run's clock after which no stacks or faults are needed
   * @param delegate receives all events that an ordinary watch would
   * @param onViolation runs once, at the first event after the violation
   */
  Capture(long offsetNanos, long violationNanos, NodeWatch delegate, Runnable onViolation) {
    this.onViolation = onViolation;
    this.offsetNanos = offsetNanos;
    this.violationNanos = violationNanos;
    this.delegate = delegate;
  }

  @Override
  public void onEvent(NodeEvent event) {
    if (!isPastViolation && event.nanos() - offsetNanos > violationNanos) {
      isPastViolation = true;
      onViolation.run();
    }
    if (!(event instanceof TraceEvent)) {
      delegate.onEvent(event);
    }
    boolean isNeeded =
        event instanceof TraceEvent
            || event instanceof NodeEvent.Sent
            || event instanceof MachineEvent.LostPower;
    if (isNeeded && !isTruncated()) {
      lastNanos = event.nanos() - offsetNanos;
      estimatedMemoryBytes += BYTES_PER_EVENT;
      estimatedMemoryBytes +=
          event instanceof TraceEvent.SegmentSent segment ? segment.data().length : 0;
      entries.add(
          new Entry(
              entries.size(), lastNanos, event, needsStack(event) ? stack() : List.of(), thread()));
    }
  }

  private boolean needsStack(NodeEvent event) {
    return !isPastViolation
        && !event.node().equals(ClientHost.NAME)
        && (event instanceof TraceEvent.SegmentSent
            || event instanceof TraceEvent.FileChanged
            || event instanceof TraceEvent.FileRenamed
            || event instanceof TraceEvent.SyncBegan);
  }

  /** Returns the current stack from the first source that has one; empty if none does. */
  private List<StackFrame> stack() {
    for (Supplier<List<StackFrame>> source : stackSources) {
      List<StackFrame> stack = source.get();
      if (!stack.isEmpty()) {
        return stack;
      }
    }
    return List.of();
  }

  @Override
  public boolean allows(InjectedFault fault) {
    if (fault.nanos() - offsetNanos <= violationNanos) {
      faults.add(fault);
    }
    return true;
  }

  @Override
  public void onRates(SimulatorFaultRates rates) {
    enabledFaults.addAll(rates.faults().keySet());
  }

  @Override
  public boolean capturesStacks() {
    return !isPastViolation;
  }

  @Override
  public void addStackSource(Supplier<List<StackFrame>> source) {
    stackSources.add(source);
  }

  @Override
  public void addThreadSource(Supplier<@Nullable Object> source) {
    threadSources.add(source);
  }

  private @Nullable Object thread() {
    for (Supplier<@Nullable Object> source : threadSources) {
      Object thread = source.get();
      if (thread != null) {
        return thread;
      }
    }
    return null;
  }

  /** Returns the events in the order in which they happened. */
  List<Entry> entries() {
    return entries;
  }

  /** Returns the random faults before the violation. Their times are the simulator's. */
  List<InjectedFault> faults() {
    return faults;
  }

  /** Returns the background faults that were enabled at any time. */
  Set<SimulatorFault> enabledFaults() {
    return enabledFaults;
  }

  /** Returns whether events were dropped because the run is too large. */
  boolean isTruncated() {
    return estimatedMemoryBytes > MAX_BYTES;
  }

  /** Returns the time of the last recorded event, on the run's clock. */
  long lastNanos() {
    return lastNanos;
  }
}

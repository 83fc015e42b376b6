package dev.faultline.harness.linux.trace;

import static dev.faultline.harness.linux.abi.Ptrace.ORIG_RAX;
import static dev.faultline.harness.linux.abi.Ptrace.RIP;
import static dev.faultline.harness.linux.abi.Ptrace.RSP;
import static dev.faultline.harness.linux.abi.Signal.SIGTRAP;

import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Proves, by single-stepping, that a thread is in a spin loop that only another thread can end.
 *
 * <p>The proof is that the registers and all memory that the thread may have written return to the
 * values that they had at the first step. The number of iterations of such a loop has no effect.
 * The thread is then advanced to a fixed point of the loop, so that its state does not depend on
 * when it was interrupted, and preempting it is deterministic.
 *
 * <p>A loop that also counts its iterations in memory has no such proof. When it has to be
 * preempted anyway, it is advanced to a fixed point too, so that only its counters depend on the
 * host. The point is remembered, and the same loop is then recognized early.
 *
 * <p>A failed proof has no effect on the run: the thread has only executed its own instructions.
 */
public final class SpinDetector {

  /** The result for a thread that spins. It differs from all stop codes. */
  public static final int SPINNING = Integer.MAX_VALUE;

  /** The result for a thread that must be preempted although its loop changes memory. */
  public static final int BUSY = SPINNING - 1;

  /** The result for a thread that may be making progress. */
  public static final int UNPROVEN = 0;

  /** Orders states by frame, outermost first, since a thread holds the fewest locks there. */
  private static final Comparator<long[]> OUTERMOST_FIRST =
      Comparator.<long[]>comparingLong(state -> -state[RSP]).thenComparingLong(state -> state[RIP]);

  /** The addresses at which loops that change only memory have been preempted. */
  private final Set<Long> busyLoopAddresses = new LinkedHashSet<>();

  /**
   * Examines a thread that is stopped outside a system call.
   *
   * @param maxSteps the most instructions in one iteration of the loop
   * @param mustPreempt whether to return {@link #BUSY} instead of {@link #UNPROVEN}
   * @return {@link #SPINNING}, {@link #BUSY}, {@link #UNPROVEN}, or the code of another stop that
   *     the thread has reached, which the caller must handle
   */
  public int examine(Tracee tracee, int maxSteps, boolean mustPreempt) {
    long[] registers = tracee.peekRegisters();
    if (registers.length == 0 || registers[ORIG_RAX] >= 0) {
      return mustPreempt && registers.length > 0 ? BUSY : UNPROVEN;
    }
    long mask = tracee.blockedSignals();
    tracee.setSignalMask(mask & ~(1L << (SIGTRAP - 1))); // A blocked trap would lose its handler.

    try {
      InstructionTrace trace = new InstructionTrace(tracee);
      int result = findLoop(trace, maxSteps);

      return result == UNPROVEN && mustPreempt ? advanceBusyLoop(trace) : result;
    } finally {
      tracee.setSignalMask(mask);
    }
  }

  /** Returns whether {@link #examine} recognizes the loop that was preempted at {@code address}. */
  public boolean isKnownBusyLoop(long address) {
    return busyLoopAddresses.contains(address);
  }

  /**
   * Steps until the thread returns to its first state or repeats a known busy loop. Returns a
   * result of {@code examine}.
   */
  private int findLoop(InstructionTrace trace, int maxSteps) {
    long[] stateAtBusyLoop = null;
    for (int i = 0; i < maxSteps; i++) {
      stateAtBusyLoop =
          isKnownBusyLoop(trace.lastState()[RIP]) ? trace.lastState() : stateAtBusyLoop;
      int stop = trace.step();
      if (stop != SIGTRAP) {
        return stop;
      }
      if (trace.isBackAtStart()) {
        return advanceSpinLoop(trace);
      }
      if (Arrays.equals(trace.lastState(), stateAtBusyLoop)) {
        return BUSY;
      }
    }
    return UNPROVEN;
  }

  /** Steps to the outermost of the states that occur once in the iteration that has just ended. */
  private static int advanceSpinLoop(InstructionTrace trace) {
    SortedMap<long[], Integer> counts =
        new TreeMap<>(OUTERMOST_FIRST.thenComparing(Arrays::compare));
    trace.states().stream().skip(1).forEach(state -> counts.merge(state, 1, Integer::sum));
    counts.values().removeIf(count -> count > 1);
    if (counts.isEmpty()) {
      return UNPROVEN;
    }
    int stop = SIGTRAP;
    while (stop == SIGTRAP && !Arrays.equals(trace.lastState(), counts.firstKey())) {
      stop = trace.step();
    }
    return stop == SIGTRAP ? SPINNING : stop;
  }

  /** Steps to the outermost instruction of the trace, if the thread gets there again soon. */
  private int advanceBusyLoop(InstructionTrace trace) {
    long[] target = Collections.min(trace.states().reversed(), OUTERMOST_FIRST);
    for (int i = trace.states().size(); i > 0; i--) {
      int stop = trace.step();
      if (stop != SIGTRAP) {
        return stop == UNPROVEN ? BUSY : stop;
      }
      if (OUTERMOST_FIRST.compare(trace.lastState(), target) == 0) {
        if (Arrays.equals(trace.lastState(), target)) {
          busyLoopAddresses.add(target[RIP]);
        }
        break;
      }
    }
    return BUSY;
  }
}

package dev.faultline.harness.linux.task;

import dev.faultline.harness.linux.stack.ProgramCode;
import dev.faultline.harness.linux.trace.Tracee;
import dev.faultline.harness.simulation.sites.FunctionCoverage;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;

/**
 * Records function coverage. A new process gets a breakpoint in each function that no run has
 * reached yet, and loses it at the first hit. The stops take no virtual time and draw no random
 * numbers, so the run does not depend on which functions have one.
 */
record CoverageBreakpoints(LoadedCode loaded, List<Integer> offsets, BitSet reached) {

  /** Sets the breakpoints in a new process. */
  static CoverageBreakpoints insert(Tracee tracee, LoadedCode loaded, FunctionCoverage coverage) {
    ProgramCode.Entries entries = loaded.code().entries();
    BitSet reached = coverage.reached(entries.functions());
    for (int i = 0; i < entries.offsets().size(); i++) {
      long address = loaded.addressOf(entries.offsets().get(i));
      if (!reached.get(i) && loaded.contains(address)) {
        tracee.patchByte(address, Tracee.INT3);
      }
    }
    return new CoverageBreakpoints(loaded, entries.offsets(), reached);
  }

  /**
   * Records and removes the breakpoint at {@code address}. Returns false if it is not one of these.
   */
  boolean onHit(LinuxThread thread, long address) {
    int index =
        loaded.contains(address) ? Collections.binarySearch(offsets, loaded.offsetOf(address)) : -1;
    if (index < 0) {
      return false;
    }
    reached.set(index);
    loaded.restore(thread.tracee, address);
    return true;
  }
}

package dev.faultline.harness.linux.task;

import dev.faultline.harness.linux.stack.AddressSpace;
import dev.faultline.harness.linux.stack.ProgramCode;
import dev.faultline.harness.linux.stack.Unwinder;
import dev.faultline.harness.linux.trace.MemoryRegion;
import dev.faultline.harness.simulation.sites.StackFrame;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/** Takes the stacks of the threads of one {@link SimulatedKernel}, on its tracer thread. */
final class ThreadStacks {

  private final Unwinder unwinder = new Unwinder();

  /** The address spaces of each incarnation of a node, by their numbers. */
  private final Map<LinuxNode, Map<Integer, AddressSpace>> spaces = new WeakHashMap<>();

  /** See {@link LinuxThread#stack}. */
  List<StackFrame> of(LinuxThread thread) {
    long[] registers = thread.registers();
    if (registers.length == 0) {
      return List.of();
    }
    return unwinder.unwind(thread.tracee, registers, thread.isInCall(), addressSpaceOf(thread));
  }

  /** Returns the functions of a file that {@code thread} has mapped, by their first addresses. */
  SortedMap<Long, StackFrame> functions(LinuxThread thread, Path file) {
    return unwinder.functions(thread.tracee, file, addressSpaceOf(thread));
  }

  /**
   * Returns the program's own code in a mapping of {@code thread}, or null if it cannot be read.
   */
  @Nullable ProgramCode code(LinuxThread thread, MemoryRegion mapping) {
    return unwinder.code(
        thread.tracee, mapping, thread.process().node().view().codeFile(Path.of(mapping.name())));
  }

  private AddressSpace addressSpaceOf(LinuxThread thread) {
    LinuxNode node = thread.process().node();
    return spaces
        .computeIfAbsent(node, _ -> new HashMap<>())
        .computeIfAbsent(
            thread.process().addressSpace(), _ -> new AddressSpace(node.view()::codeFile));
  }
}

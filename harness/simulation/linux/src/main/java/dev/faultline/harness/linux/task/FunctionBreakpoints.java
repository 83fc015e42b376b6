package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Ptrace.RIP;
import static dev.faultline.harness.linux.trace.Tracee.INT3;

import dev.faultline.harness.linux.stack.ApplicationCode;
import dev.faultline.harness.linux.trace.Tracee;
import dev.faultline.harness.simulation.TraceEvent;
import dev.faultline.harness.simulation.Tracer;
import dev.faultline.harness.simulation.Tracer.CallWindow;
import dev.faultline.harness.simulation.sites.StackFrame;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Reports which of a program's own functions run during the {@link CallWindow}s of a tracer.
 *
 * <p>When a window begins, every function of the executable outside the standard library gets a
 * breakpoint. A breakpoint is removed when it is hit, so a window costs one stop per function,
 * however long it is. The stops take no simulated time.
 */
final class FunctionBreakpoints {

  /**
   * The breakpoints of one executable on one node. Its processes all load it at the same address,
   * and children inherit the breakpoints of their parents.
   *
   * @param firstBytes the first byte of each function, by address
   */
  private record Program(Map<Long, Byte> firstBytes, ApplicationCode applicationCode) {}

  /** A window whose breakpoints have been set in one address space. */
  private record ArmedWindow(CallWindow window, LinuxNode incarnation, int addressSpace) {}

  private final Tracer tracer;
  private final ThreadStacks stacks;

  // None of these maps and sets is iterated in an order that could affect the run.
  private final Map<String, Program> programsByNodeAndExecutable = new HashMap<>();
  private final Set<ArmedWindow> armedWindows = new HashSet<>();

  FunctionBreakpoints(Tracer tracer, ThreadStacks stacks) {
    this.tracer = tracer;
    this.stacks = stacks;
  }

  /** Sets the breakpoints if {@code thread} is the first of its process to run in a window. */
  void beforeResume(LinuxThread thread, long nanos) {
    LinuxProcess process = thread.process();
    for (CallWindow window : tracer.callWindows()) {
      if (window.contains(process.nodeName(), nanos)
          && armedWindows.add(new ArmedWindow(window, process.node(), process.addressSpace()))) {
        Program program =
            programsByNodeAndExecutable.computeIfAbsent(programKey(thread), _ -> load(thread));
        if (program != null) {
          program
              .firstBytes
              .keySet()
              .forEach(address -> thread.tracee.patch(address, new byte[] {INT3}));
        }
      }
    }
  }

  private static String programKey(LinuxThread thread) {
    return thread.process().nodeName()
        + " "
        + thread.process().node().view().codeFile(executable(thread));
  }

  private static Path executable(LinuxThread thread) {
    try {
      return Files.readSymbolicLink(Path.of("/proc", "" + thread.tracee.tid(), "exe"));
    } catch (IOException _) {
      return Path.of(""); // The process has exited.
    }
  }

  /** Returns the functions of a thread's executable, or null if it has no symbols. */
  private @Nullable Program load(LinuxThread thread) {
    SortedMap<Long, StackFrame> functions = stacks.functions(thread, executable(thread));
    Map<Long, Byte> firstBytes = new HashMap<>();
    byte[] first = new byte[1];
    functions.forEach((address, function) -> {
      if (!ApplicationCode.isStandardLibrary(function)
          && thread.tracee.readSome(address, first) == 1
          && first[0] != INT3) {
        firstBytes.put(address, first[0]);
      }
    });
    return firstBytes.isEmpty()
        ? null
        : new Program(firstBytes, new ApplicationCode(functions.values()));
  }

  /**
   * Handles a SIGTRAP. Returns true if it came from a breakpoint, which is then gone. The thread
   * must be resumed without the signal.
   */
  boolean onTrap(LinuxThread thread, long nanos) {
    Program program =
        programsByNodeAndExecutable.isEmpty()
            ? null
            : programsByNodeAndExecutable.get(programKey(thread));
    if (program == null) {
      return false;
    }
    Tracee tracee = thread.tracee;
    tracee.readRegisters();
    long address = tracee.get(RIP) - 1;
    Byte original = program.firstBytes.get(address);
    if (original == null) {
      return false;
    }
    tracee.patch(address, new byte[] {original});
    tracee.set(RIP, address);
    tracee.writeRegisters();
    String node = thread.process().nodeName();
    if (tracer.callWindows().stream().anyMatch(window -> window.contains(node, nanos))) {
      report(thread.stack(), program.applicationCode, node, nanos);
    }
    return true;
  }

  /** Reports a function of the program, or a function of a library that the program calls. */
  private void report(
      List<StackFrame> stack, ApplicationCode applicationCode, String node, long nanos) {
    List<StackFrame> frames = new ArrayList<>();
    for (int i = 0; i < stack.size(); i++) {
      StackFrame frame = stack.get(i);
      boolean isCalledByApplication =
          i + 1 < stack.size() && applicationCode.isApplicationFrame(stack.get(i + 1));
      if (applicationCode.isApplicationFrame(frame)
          || (isCalledByApplication && !ApplicationCode.isStandardLibrary(frame))) {
        frames.add(frame);
      }
    }
    if (!frames.isEmpty()) {
      tracer.onEvent(new TraceEvent.FunctionEntered(nanos, node, frames));
    }
  }
}

package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Ptrace.RIP;
import static dev.faultline.harness.linux.abi.Signal.SIGTRAP;
import static dev.faultline.harness.linux.abi.Signal.SI_CODE;
import static dev.faultline.harness.linux.abi.Signal.SI_KERNEL;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import dev.faultline.harness.linux.trace.MemoryRegion;
import dev.faultline.harness.linux.trace.Tracee;
import dev.faultline.harness.simulation.sites.FunctionCoverage;
import dev.faultline.nemeses.SitePattern;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/**
 * The breakpoints in a program's own code, in one address space. They record {@linkplain
 * CoverageBreakpoints coverage} and {@linkplain StallBreakpoints stall threads}.
 *
 * <p>The first breakpoint is at the program's entry point. By then the dynamic loader has mapped
 * and relocated the libraries that are never unloaded. Libraries from dlopen(3) get no breakpoints.
 */
final class ProgramBreakpoints {

  /** The result for a thread that must just be resumed. It differs from all stop codes. */
  static final int HANDLED = Integer.MIN_VALUE;

  /** The result for a thread that has stalled, and will be made runnable later. */
  static final int STALLED = HANDLED + 1;

  /** Executables whose machine code is not that of the program under test. */
  private static final Pattern INTERPRETER =
      Pattern.compile(
          "((ba|da|z)?sh|busybox|[gm]?awk|env|python|pypy|perl|ruby|php(-fpm)?|lua(jit)?|node(js)?|deno|bun|java|dotnet|beam\\.smp)[\\d.]*");

  private final Instrumentation instrumentation;
  private final long entryPoint;
  private final byte entryByte;

  /** The private, executable mappings of files at the entry point; null until it is reached. */
  private @Nullable List<MemoryRegion> mappings;

  private List<CoverageBreakpoints> coverage = List.of();

  /** Null until the first stall or failpoint needs it, because it analyzes the code. */
  private @Nullable StallBreakpoints stalls;

  private ProgramBreakpoints(Instrumentation instrumentation, long entryPoint, byte entryByte) {
    this.instrumentation = instrumentation;
    this.entryPoint = entryPoint;
    this.entryByte = entryByte;
  }

  /** Returns the breakpoints of a program that has just been loaded, or null if it needs none. */
  static @Nullable ProgramBreakpoints onExec(LinuxThread thread, long entryPoint)
      throws IOException {
    Instrumentation instrumentation = thread.process().node().instrumentation();
    byte[] first = new byte[1];
    if (instrumentation == null
        || thread.process().command() != null
        || isInterpreter(thread.process())
        || thread.tracee.readSome(entryPoint, first) != 1) {
      return null;
    }
    thread.tracee.patchByte(entryPoint, Tracee.INT3);
    return new ProgramBreakpoints(instrumentation, entryPoint, first[0]);
  }

  private static boolean isInterpreter(LinuxProcess process) throws IOException {
    Path executable = Files.readSymbolicLink(FdInfo.procPath(process, "exe"));
    return INTERPRETER.matcher(String.valueOf(executable.getFileName())).matches();
  }

  /** Returns the breakpoints of a child that has a copy of this address space. */
  ProgramBreakpoints fork() {
    ProgramBreakpoints child = new ProgramBreakpoints(instrumentation, entryPoint, entryByte);
    child.mappings = mappings;
    child.coverage = coverage;
    child.stalls = stalls == null ? null : stalls.fork();
    return child;
  }

  /** Brings the breakpoints up to date before {@code thread} runs. */
  void beforeResume(LinuxThread thread) {
    List<SitePattern> watched =
        instrumentation.sites().watchedInstructions(thread.process().nodeName());
    if (stalls == null
        && mappings != null
        && !(watched.isEmpty() && instrumentation.stalls().kinds().isEmpty())) {
      stalls =
          new StallBreakpoints(instrumentation, LoadedCode.allOf(thread, mappings, entryPoint));
    }
    if (stalls != null) {
      stalls.update(thread, watched);
    }
  }

  /**
   * Handles a SIGTRAP. Returns {@link #HANDLED}, {@link #STALLED}, or a stop that the caller must
   * handle.
   */
  int onTrap(LinuxThread thread) {
    Tracee tracee = thread.tracee;
    if (tracee.getSiginfo().get(JAVA_INT, SI_CODE) != SI_KERNEL) {
      return SIGTRAP; // A program has sent it.
    }
    tracee.readRegisters();
    long address = tracee.get(RIP) - 1;
    if (mappings == null && address == entryPoint) {
      rewind(tracee, address);
      onEntryPoint(thread);
      return HANDLED;
    }
    if (stalls != null && stalls.contains(address)) {
      rewind(tracee, address);
      return stalls.onHit(thread, address);
    }
    for (CoverageBreakpoints each : coverage) {
      if (each.onHit(thread, address)) {
        rewind(tracee, address);
        removeFromParent(thread.process(), each, address);
        return HANDLED;
      }
    }
    return SIGTRAP;
  }

  private static void rewind(Tracee tracee, long address) {
    tracee.set(RIP, address);
    tracee.writeRegisters();
  }

  /** A server that forks for each connection would otherwise stop in each child again. */
  private static void removeFromParent(LinuxProcess child, CoverageBreakpoints hit, long address) {
    LinuxProcess parent = child.parent();
    ProgramBreakpoints inherited = parent == null ? null : parent.breakpoints();
    if (parent != null && inherited != null && inherited.coverage.contains(hit)) {
      hit.loaded().restore(parent.threads().getFirst().tracee, address);
    }
  }

  private void onEntryPoint(LinuxThread thread) {
    thread.tracee.patchByte(entryPoint, entryByte);
    mappings =
        Uncheck.get(() ->
            MemoryRegion.of(thread.tracee.tid()).stream()
                .filter(each ->
                    each.isExecutable() && each.hasFile() && !each.isShared() && !each.isWritable())
                .toList());
    FunctionCoverage recorder = instrumentation.coverage();
    if (recorder != null) {
      coverage =
          LoadedCode.allOf(thread, mappings, entryPoint).stream()
              .map(loaded -> CoverageBreakpoints.insert(thread.tracee, loaded, recorder))
              .toList();
    }
    beforeResume(thread);
  }
}

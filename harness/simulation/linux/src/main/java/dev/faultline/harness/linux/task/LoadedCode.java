package dev.faultline.harness.linux.task;

import dev.faultline.harness.linux.stack.ProgramCode;
import dev.faultline.harness.linux.trace.MemoryRegion;
import dev.faultline.harness.linux.trace.Tracee;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A part of a program's own code, and where a process has mapped it. */
record LoadedCode(ProgramCode code, MemoryRegion mapping) {

  /** The distribution's libraries, and common ones that programs bring along. */
  private static final Pattern SYSTEM_LIBRARY =
      Pattern.compile(
          "(/usr)?/lib(64)?/.*|.*/(ld|lib(c|m|z|stdc\\+\\+|c\\+\\+|gcc_s|std|ssl|crypto|jemalloc|icu\\w+))[.-][^/]*");

  /** Returns the code of a process's executable, and of the libraries that are not the system's. */
  static List<LoadedCode> allOf(LinuxThread thread, List<MemoryRegion> mappings, long entryPoint) {
    List<LoadedCode> all = new ArrayList<>();
    for (MemoryRegion each : mappings) {
      boolean isExecutable = each.start() <= entryPoint && entryPoint < each.end();
      if (isExecutable || !SYSTEM_LIBRARY.matcher(each.name()).matches()) {
        ProgramCode code = thread.kernel().stacks().code(thread, each);
        if (code != null) {
          all.add(new LoadedCode(code, each));
        }
      }
    }
    return all;
  }

  boolean contains(long address) {
    return mapping.start() <= address && address < mapping.end();
  }

  long addressOf(int offset) {
    return mapping.start() + offset - mapping.offset();
  }

  int offsetOf(long address) {
    return (int) (address - mapping.start() + mapping.offset());
  }

  /** Removes the breakpoint at {@code address} from the memory of {@code tracee}. */
  void restore(Tracee tracee, long address) {
    tracee.patchByte(address, code.byteAt(offsetOf(address)));
  }
}

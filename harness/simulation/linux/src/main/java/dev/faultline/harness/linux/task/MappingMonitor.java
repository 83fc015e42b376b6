package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Mman.MAP_ANONYMOUS;
import static dev.faultline.harness.linux.abi.Mman.PROT_WRITE;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.LinuxDisk;
import dev.faultline.harness.simulation.programs.SharedMapping;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Notifies the crash model when parts of files become writable through shared memory mappings. The
 * kernel performs the calls. They stop only if the disk tracks writes; see {@link SeccompFilter}.
 */
public final class MappingMonitor {

  private MappingMonitor() {}

  /**
   * Observes a call if it is one that the scheduler must not see, and returns whether it was.
   * Allocators make these calls all the time, so they would otherwise change the schedule.
   */
  static boolean observeUnscheduled(Call call) {
    try {
      switch (call.syscall()) {
        case MMAP -> {
          if ((call.argument(2) & PROT_WRITE) != 0) {
            return false;
          }
          mmap(call);
        }
        case MPROTECT, PKEY_MPROTECT -> mprotect(call);
        case MREMAP -> mremap(call);
        default -> {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Observes an {@link SystemCall#MMAP} with MAP_SHARED. See mmap(2). */
  public static void mmap(Call call) throws IOException {
    LinuxDisk disk = call.process().node().disk();
    Path file = FdInfo.procLink(call, call.argument(4));
    if ((call.argument(3) & MAP_ANONYMOUS) == 0 && disk.hasFile(file)) {
      disk.noteMapping();
      if ((call.argument(2) & PROT_WRITE) != 0) {
        disk.model().beforeMap(file, call.argument(5), call.argument(1));
      }
    }
  }

  /** Observes an mprotect(2) with PROT_WRITE. */
  private static void mprotect(Call call) throws IOException {
    for (SharedMapping mapping : mappings(call, call.argument(0), call.argument(1))) {
      reportWritableToCrashModel(call, mapping, mapping.length());
    }
  }

  /** Observes an mremap(2), which can extend a mapping. */
  private static void mremap(Call call) throws IOException {
    for (SharedMapping mapping : mappings(call, call.argument(0), 1)) {
      if (mapping.isWritable()) {
        reportWritableToCrashModel(call, mapping, call.argument(2));
      }
    }
  }

  private static void reportWritableToCrashModel(Call call, SharedMapping mapping, long length)
      throws IOException {
    if (Files.isRegularFile(mapping.file(), NOFOLLOW_LINKS)) {
      call.process().node().disk().model().beforeMap(mapping.file(), mapping.position(), length);
    }
  }

  /** Returns the shared mappings of data files in a range of the calling process's memory. */
  public static List<SharedMapping> mappings(Call call, long address, long length)
      throws IOException {
    LinuxDisk disk = call.process().node().disk();
    return disk.hasMappings()
        ? disk.mappings(FdInfo.procPath(call.process(), "maps"), address, length)
        : List.of();
  }
}

package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Mman.MAP_ANONYMOUS;
import static dev.faultline.harness.linux.abi.Mman.MAP_SHARED;
import static dev.faultline.harness.linux.abi.Mman.PAGE_SIZE;
import static dev.faultline.harness.linux.abi.Mman.PROT_EXEC;
import static dev.faultline.harness.linux.abi.Mman.PROT_WRITE;
import static dev.faultline.harness.linux.abi.Ptrace.EFLAGS;
import static dev.faultline.harness.linux.abi.Ptrace.RIP;
import static dev.faultline.harness.linux.abi.Signal.SIGILL;
import static dev.faultline.harness.linux.abi.Stat.S_IFREG;
import static dev.faultline.harness.linux.abi.SystemCall.MMAP;
import static dev.faultline.harness.linux.abi.SystemCall.MPROTECT;
import static dev.faultline.harness.linux.abi.SystemCall.PKEY_MPROTECT;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.trace.BinaryCache;
import dev.faultline.harness.linux.trace.MemoryRegion;
import dev.faultline.harness.linux.trace.RdrandScanner;
import dev.faultline.harness.linux.trace.Tracee;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes RDRAND and RDSEED return values that derive from the seed.
 *
 * <p>A process cannot trap these instructions, and hiding them from CPUID works only on some hosts,
 * on which programs would then take other paths. They are therefore replaced when code becomes
 * executable: at execve(2), mmap(2) and mprotect(2). Changing one byte turns them into UD1 with the
 * same operand, which raises SIGILL.
 *
 * <p>Code can also be written to memory that is already executable. Such memory is searched when
 * the process ends, and a match is reported as a source of nondeterminism.
 */
final class HardwareRandom {

  private static final byte UD1_OPCODE = (byte) 0xb9;

  /** The longest form: two prefixes, two opcode bytes and ModRM. */
  private static final int MAX_INSTRUCTION_BYTES = 5;

  private static final long CARRY_FLAG = 1;

  /** The flags OF, SF, ZF, AF, PF and CF. */
  private static final long STATUS_FLAGS = 0x8d5;

  /** The offsets of the instructions in each file that has been mapped so far. */
  private static final BinaryCache<List<Long>> OFFSETS =
      new BinaryCache<>(RdrandScanner::findInFile);

  private HardwareRandom() {}

  // Patching.

  /** Patches the executable of a process that has just called execve(2). */
  static void onExec(LinuxThread thread) {
    try {
      Path program = FdInfo.procPath(thread.process(), "exe");
      if (!offsetsIn(thread, program).isEmpty()) {
        String name = Files.readSymbolicLink(program).toString();
        for (MemoryRegion each : MemoryRegion.of(thread.tracee.tid())) {
          if (each.isExecutable() && each.name().equals(name)) {
            patchFileMapping(thread, program, each.start(), each.length(), each.offset());
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Observes a call if it makes memory executable. Returns true if the call is then done with. The
   * scheduler does not see it, so that the schedule is the same as without the stop.
   */
  static boolean intercept(LinuxThread thread) {
    SystemCall call = thread.syscall();
    long protection = thread.argument(2);
    if ((call != MMAP && call != MPROTECT && call != PKEY_MPROTECT)
        || (protection & PROT_EXEC) == 0) {
      return false;
    }
    boolean isWritable = (protection & PROT_WRITE) != 0;
    boolean isShared = call == MMAP && (thread.argument(3) & MAP_SHARED) != 0;
    if (isWritable || isShared) {
      thread.process().markGeneratesCode();
    }
    if (thread.process().node().disk().tracksWrites() && (call == MMAP ? isShared : isWritable)) {
      return false; // The crash model has to see it.
    }
    try {
      if (call == MMAP && !isShared && mapsFileToPatch(thread)) {
        long address = thread.inject(MMAP, thread.arguments());
        if (address >= 0) {
          patchFileMapping(
              thread,
              FdInfo.procLink(thread, thread.argument(4)),
              address,
              thread.argument(1),
              thread.argument(5));
        }
        thread.complete(address);
        return true;
      }
      if (call != MMAP && !isWritable) {
        patchGenerated(thread, thread.argument(0), thread.argument(1));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    thread.endCall();
    return true;
  }

  private static List<Long> offsetsIn(LinuxThread thread, Path procLink) throws IOException {
    return OFFSETS.get(thread.process().node().view().linkedCodeFile(procLink));
  }

  private static boolean mapsFileToPatch(LinuxThread thread) throws IOException {
    FdInfo file =
        (thread.argument(3) & MAP_ANONYMOUS) == 0 ? FdInfo.of(thread, thread.argument(4)) : null;
    return file != null && file.type() == S_IFREG && !offsetsIn(thread, file.link()).isEmpty();
  }

  private static void patchFileMapping(
      LinuxThread thread, Path file, long mappingAddress, long length, long fileOffset)
      throws IOException {
    for (long each : offsetsIn(thread, file)) {
      if (each >= fileOffset && each + 1 < fileOffset + length) {
        replaceWithUd1(thread, mappingAddress + each - fileOffset);
      }
    }
  }

  /** Patches the code in a range that is about to become executable, and not writable. */
  private static void patchGenerated(LinuxThread thread, long address, long length)
      throws IOException {
    if (address < 0
        || address % PAGE_SIZE != 0
        || length <= 0
        || address + length + PAGE_SIZE < 0) {
      return; // The kernel rejects the call.
    }
    long end = address + Math.ceilDiv(length, PAGE_SIZE) * PAGE_SIZE;
    for (long each :
        findRdrandAndRdseedAddresses(thread, new MemoryRegion(address, end, "rw-p", 0, ""))) {
      replaceWithUd1(thread, each);
    }
  }

  private static void replaceWithUd1(LinuxThread thread, long instructionAddress) {
    long word = (instructionAddress + 1) & -Long.BYTES; // An aligned word cannot leave the mapping.
    byte[] code = new byte[Long.BYTES];
    if (thread.tracee.readSome(word, code) == code.length) {
      code[(int) (instructionAddress + 1 - word)] = UD1_OPCODE;
      thread.tracee.patch(word, code);
    }
  }

  private static List<Long> findRdrandAndRdseedAddresses(LinuxThread thread, MemoryRegion region)
      throws IOException {
    List<Long> addresses = new ArrayList<>();
    for (MemoryRegion.Pages pages : region.touchedPages(thread.tracee.tid())) {
      byte[] code = new byte[pages.length()];
      thread.tracee.readSome(pages.address(), code);
      RdrandScanner.findInCode(code).forEach(index -> addresses.add(pages.address() + index));
    }
    return addresses;
  }

  /** Reports instructions that a process, which is about to end, has generated unobserved. */
  static void reportUnpatched(LinuxProcess process) {
    if (!process.generatesCode() || process.threads().isEmpty()) {
      return;
    }
    LinuxThread thread = process.threads().getFirst();
    try {
      for (MemoryRegion each : MemoryRegion.of(thread.tracee.tid())) {
        if (each.isExecutable()
            && (each.isWritable() || each.isShared())
            && !findRdrandAndRdseedAddresses(thread, each).isEmpty()) {
          process.node().reportNondeterminism("generated code contains rdrand or rdseed");
          return;
        }
      }
    } catch (IOException _) {
      // The process has been killed from outside.
    }
  }

  // Emulation.

  /**
   * Executes the instruction that raised {@code signal}, if it is a replaced one. Returns whether
   * it did.
   */
  static boolean emulate(LinuxThread thread, int signal) {
    if (signal != SIGILL) {
      return false;
    }
    Tracee tracee = thread.tracee;
    tracee.readRegisters();
    byte[] code = new byte[MAX_INSTRUCTION_BYTES];
    tracee.readSome(tracee.get(RIP), code);
    int opcodeIndex = RdrandScanner.prefixLength(code, 0);
    if (code[opcodeIndex] != 0x0f
        || code[opcodeIndex + 1] != UD1_OPCODE
        || (code[opcodeIndex + 2] & 0xf0) != 0xf0) {
      return false;
    }
    int rex = opcodeIndex > 0 && code[opcodeIndex - 1] != 0x66 ? code[opcodeIndex - 1] : 0;
    int register = Tracee.registerIndex((rex & 1) << 3 | (code[opcodeIndex + 2] & 7));
    long value = thread.process().node().hardwareRandom().nextLong();
    if ((rex & 8) == 0) { // Writing 32 bits clears the rest of a register, and writing 16 keeps it.
      value =
          code[0] == 0x66
              ? (tracee.get(register) & ~0xffffL) | (value & 0xffff)
              : value & 0xffffffffL;
    }
    tracee.set(register, value);
    tracee.set(EFLAGS, (tracee.get(EFLAGS) & ~STATUS_FLAGS) | CARRY_FLAG);
    tracee.set(RIP, tracee.get(RIP) + opcodeIndex + 3);
    tracee.writeRegisters();
    return true;
  }
}

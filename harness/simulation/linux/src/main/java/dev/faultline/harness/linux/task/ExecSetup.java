package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Capability.PR_SET_CHILD_SUBREAPER;
import static dev.faultline.harness.linux.abi.Elf.AT_EGID;
import static dev.faultline.harness.linux.abi.Elf.AT_ENTRY;
import static dev.faultline.harness.linux.abi.Elf.AT_EUID;
import static dev.faultline.harness.linux.abi.Elf.AT_GID;
import static dev.faultline.harness.linux.abi.Elf.AT_NULL;
import static dev.faultline.harness.linux.abi.Elf.AT_RANDOM;
import static dev.faultline.harness.linux.abi.Elf.AT_SYSINFO_EHDR;
import static dev.faultline.harness.linux.abi.Elf.AT_UID;
import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Fcntl.O_RDWR;
import static dev.faultline.harness.linux.abi.Mman.MAP_ANONYMOUS;
import static dev.faultline.harness.linux.abi.Mman.MAP_FIXED;
import static dev.faultline.harness.linux.abi.Mman.MAP_PRIVATE;
import static dev.faultline.harness.linux.abi.Mman.MAP_SHARED;
import static dev.faultline.harness.linux.abi.Mman.PAGE_SIZE;
import static dev.faultline.harness.linux.abi.Mman.PROT_EXEC;
import static dev.faultline.harness.linux.abi.Mman.PROT_READ;
import static dev.faultline.harness.linux.abi.Mman.PROT_WRITE;
import static dev.faultline.harness.linux.abi.Ptrace.ORIG_RAX;
import static dev.faultline.harness.linux.abi.Ptrace.PR_SET_TSC;
import static dev.faultline.harness.linux.abi.Ptrace.PR_TSC_SIGSEGV;
import static dev.faultline.harness.linux.abi.Ptrace.RAX;
import static dev.faultline.harness.linux.abi.Ptrace.RIP;
import static dev.faultline.harness.linux.abi.Ptrace.RSP;
import static dev.faultline.harness.linux.abi.Seccomp.SECCOMP_FILTER_FLAG_TSYNC;
import static dev.faultline.harness.linux.abi.Seccomp.SECCOMP_SET_MODE_FILTER;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.Confinement;
import dev.faultline.harness.linux.fs.ContainerFileSystem;
import dev.faultline.harness.linux.fs.FdTable;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.BinaryCache;
import dev.faultline.harness.linux.trace.CodePatches;
import dev.faultline.harness.linux.trace.MemoryRegion;
import dev.faultline.harness.linux.trace.SharedPage;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.linux.trace.Tracee;
import dev.faultline.harness.linux.trace.Vdso;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.programs.ScratchPaths;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Makes a program's clocks and randomness deterministic. It runs after each execve(2), before the
 * program's first instruction.
 */
public final class ExecSetup {

  private static final int AT_RANDOM_BYTES = 16;

  /** The number of standard streams, which are the usual targets of dup2(2). */
  private static final int STANDARD_FDS = 3;

  private static final int MAX_ARGUMENTS_FROM_KERNEL = 3;

  private static final int MAX_VDSO_PAGES = 8;

  /** How far below the initial stack pointer the arguments of injected calls are placed. */
  private static final int SCRATCH_OFFSET = 16 * PAGE_SIZE;

  private static final BinaryCache<CodePatches> PATCHES = new BinaryCache<>(CodePatches::of);

  private final SharedPage page;
  private @Nullable Vdso vdso;
  private boolean hasProbedTsc;

  ExecSetup(SharedPage page) {
    this.page = page;
  }

  /**
   * Rewrites the auxiliary vector, maps the shared page, and patches the vDSO and the executable.
   * For a node's main process it also installs the seccomp filters.
   *
   * @param directory the working directory for a node's main process, or null for a descendant
   */
  void prepare(LinuxThread thread, @Nullable Path directory) {
    try {
      Tracee tracee = thread.tracee;
      tracee.resume(Tracee.Until.SYSCALL, 0); // Let execve return.
      tracee.readRegisters();
      OwnerTracker owners = thread.process().node().owners();
      if (owners != null) {
        owners.onExec(thread);
      }
      long[] addresses =
          rewriteAuxv(tracee, thread.credentials(), thread.process().node().random());
      long vdsoBase = addresses[0];
      Vdso functions = cachedVdso(tracee, vdsoBase);
      FileSystemView view = thread.process().node().view();
      if (view.confinement() == Confinement.LANDLOCK) {
        hideHostPaths(tracee, view.scratch());
      }
      SyscallInjector injector = new SyscallInjector(tracee, vdsoBase + functions.syscallOffset());
      if (directory != null) {
        injector.inject(
            SystemCall.CHDIR, injector.copyToScratch(view.forKernel(directory).toString()));
        injector.inject(
            SystemCall.CLOSE_RANGE, STANDARD_FDS, Integer.MAX_VALUE, 0); // Those of this JVM.

        // Descendants inherit this. If it fails, the patches still cover most uses.
        tracee.inject(/* isBeforeCall= */ false, SystemCall.PRCTL, PR_SET_TSC, PR_TSC_SIGSEGV);
        if (thread.process().isInit()) { // The kernel must let it wait for orphans.
          injector.inject(SystemCall.PRCTL, PR_SET_CHILD_SUBREAPER, 1);
        }
      }
      mapSharedPage(tracee, injector, thread.process().node());
      patchVdso(tracee, vdsoBase, functions);
      thread.cpuidMask().apply(tracee);
      if (view.container() == null) {
        recordMappedFiles(thread);
      }
      patchProgram(thread, addresses[1]);
      if (directory != null) {
        long scratch = injector.scratchAddress();
        tracee.write(scratch, SeccompFilter.base(scratch, view));
        injector.inject(SystemCall.SECCOMP, SECCOMP_SET_MODE_FILTER, 0, scratch);
        if (thread.process().node().disk().tracksWrites()) {
          tracee.write(scratch, SeccompFilter.forDiskWrites(scratch));
          injector.inject(SystemCall.SECCOMP, SECCOMP_SET_MODE_FILTER, 0, scratch);
        }
      }
      injector.returnToEntryPoint();
    } catch (BadAddressException e) {
      throw new IllegalStateException("cannot access the initial stack of a new program", e);
    }
  }

  /**
   * Corrects the first arguments of a program that had to be started by a host path in the scratch
   * folder. For a script, that path follows the interpreter and its option. Both paths have the
   * same length, unless the host's parent directory has a very long name.
   */
  private static void hideHostPaths(Tracee tracee, ScratchPaths scratch)
      throws BadAddressException {
    byte[] host = scratch.host().toString().getBytes(StandardCharsets.UTF_8);
    byte[] visible = scratch.visible().toString().getBytes(StandardCharsets.UTF_8);
    long count = Math.min(MAX_ARGUMENTS_FROM_KERNEL, readLong(tracee, tracee.get(RSP)));
    for (long i = 1; i <= count && host.length == visible.length; i++) {
      long argument = readLong(tracee, tracee.get(RSP) + i * Long.BYTES);
      byte[] start = new byte[host.length];
      tracee.readSome(argument, start);
      if (Arrays.equals(start, host)) {
        tracee.write(argument, visible);
      }
    }
  }

  /** Records the executable and its loader, which the kernel has opened itself. */
  private static void recordMappedFiles(LinuxThread thread) {
    try {
      for (MemoryRegion region : MemoryRegion.of(thread.tracee.tid())) {
        if (region.isExecutable()
            && region.name().startsWith("/")
            && new File(region.name()).exists()) {
          thread.process().node().recordUseOf(Path.of(region.name()));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Adds a seccomp filter that traces calls on low descriptors, after one of them has become
   * emulated.
   */
  static void traceLowFds(LinuxThread thread) {
    boolean isStandard = thread.process().fds().lowFdLimit() <= STANDARD_FDS;
    traceFdsBelow(thread, isStandard ? STANDARD_FDS : FdTable.FIRST_EMULATED);
  }

  /** Makes reads and writes on all kernel descriptors of the calling process stop from now on. */
  public static void traceRealFds(Call thread) {
    if (thread.process().tracedFdLimit() < FdTable.FIRST_EMULATED) {
      traceFdsBelow(thread, FdTable.FIRST_EMULATED);
    }
  }

  private static void traceFdsBelow(Call thread, int fdLimit) {
    byte[] filter = SeccompFilter.forFdsBelow(fdLimit, thread.scratch(0));
    long address = Structs.writeScratch(thread, filter);
    long error =
        thread.inject(
            SystemCall.SECCOMP, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_TSYNC, address);
    if (error != 0) {
      throw new IllegalStateException("cannot add a seccomp filter: errno " + -error);
    }
    thread.process().setTracedFdLimit(fdLimit);
  }

  /**
   * Replaces the AT_RANDOM bytes and the user and group ids in the auxiliary vector. Returns the
   * vDSO's address and the program's entry point. See getauxval(3).
   */
  private static long[] rewriteAuxv(
      Tracee tracee, ThreadCredentials credentials, RandomGenerator random)
      throws BadAddressException {
    long address = tracee.get(RSP);
    address += Long.BYTES * (readLong(tracee, address) + 2); // Skip argc, argv and its terminator.
    while (readLong(tracee, address) != 0) {
      address += Long.BYTES; // Skip envp.
    }
    address += Long.BYTES;
    long vdsoBase = 0;
    long entry = 0;
    for (long type = readLong(tracee, address); type != AT_NULL; type = readLong(tracee, address)) {
      long value = readLong(tracee, address + Long.BYTES);
      if (type == AT_RANDOM) {
        byte[] bytes = new byte[AT_RANDOM_BYTES];
        random.nextBytes(bytes);
        tracee.write(value, bytes);
      } else if (type >= AT_UID && type <= AT_EGID) {
        IdSet ids = type <= AT_EUID ? credentials.user() : credentials.group();
        int id = type == AT_UID || type == AT_GID ? ids.real() : ids.effective();
        tracee.write(address + Long.BYTES, Structs.allocate(Long.BYTES).putInt(id).array());
      } else if (type == AT_SYSINFO_EHDR) {
        vdsoBase = value;
      } else if (type == AT_ENTRY) {
        entry = value;
      }
      address += 2 * Long.BYTES;
    }
    return new long[] {vdsoBase, entry};
  }

  private static long readLong(Tracee tracee, long address) throws BadAddressException {
    return Structs.of(tracee.read(address, Long.BYTES)).getLong();
  }

  private Vdso cachedVdso(Tracee tracee, long address) {
    Vdso cached = vdso;
    if (cached == null) {
      byte[] image = new byte[MAX_VDSO_PAGES * PAGE_SIZE];
      int length = 0;
      for (byte[] part = new byte[PAGE_SIZE];
          length < image.length && tracee.readSome(address + length, part) == part.length;
          length += part.length) {
        System.arraycopy(part, 0, image, length, part.length);
      }
      cached = Vdso.of(Arrays.copyOf(image, length));
      vdso = cached;
    }
    return cached;
  }

  /** Maps the code of the {@link SharedPage} and the node's data area into the program. */
  private void mapSharedPage(Tracee tracee, SyscallInjector injector, LinuxNode node)
      throws BadAddressException {
    injector.inject(
        SystemCall.MMAP,
        SharedPage.CODE_ADDRESS,
        SharedPage.CODE_BYTES,
        PROT_READ | PROT_EXEC,
        MAP_PRIVATE | MAP_FIXED | MAP_ANONYMOUS,
        -1,
        0);
    if (!hasProbedTsc && !TimeStampCounter.isTrapped(tracee, SharedPage.CODE_ADDRESS)) {
      node.addNondeterminismReason(
          "this host ignores PR_SET_TSC, so rdtsc in a library reads the real clock");
    }
    hasProbedTsc = true;
    tracee.patch(SharedPage.CODE_ADDRESS, SharedPage.machineCode());
    Path path =
        node.view().container() == null
            ? node.view().forKernel(page.file())
            : ContainerFileSystem.SHARED_PAGE;
    long file =
        injector.inject(
            SystemCall.OPENAT, AT_FDCWD, injector.copyToScratch(path.toString()), O_RDWR);
    injector.inject(
        SystemCall.MMAP,
        SharedPage.DATA_ADDRESS,
        SharedPage.DATA_BYTES,
        PROT_READ | PROT_WRITE,
        MAP_SHARED | MAP_FIXED,
        file,
        SharedPage.offsetOf(node.sharedPageSlot()));
    injector.inject(SystemCall.CLOSE, file);
  }

  /** Applies the executable's {@link CodePatches}, relocated to the actual entry point. */
  private void patchProgram(LinuxThread thread, long entry) {
    Tracee tracee = thread.tracee;
    Path file = Path.of("/proc", "" + tracee.tid(), "exe");
    Map<Long, Integer> rdtscLengths = new LinkedHashMap<>();
    try {
      CodePatches code = PATCHES.get(thread.process().node().view().linkedCodeFile(file));
      for (CodePatches.Patch each : code.patches()) {
        long address = each.address() + entry - code.entry();
        tracee.patch(address, each.replacement(address));
        if (each.isRdtsc()) {
          rdtscLengths.put(address, each.length());
        }
      }
      thread.process().setProgram(rdtscLengths, code.isGo());
      thread.process().setBreakpoints(ProgramBreakpoints.onExec(thread, entry));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Overwrites each vDSO function with a jump to the shared page, a real system call, or a stub
   * that returns ENOSYS.
   */
  private static void patchVdso(Tracee tracee, long vdsoBase, Vdso functions) {
    functions
        .functions()
        .forEach((name, offset) -> {
          byte[] code =
              switch (name) {
                case "__vdso_clock_gettime" -> assembleJump(SharedPage.CLOCK_GETTIME);
                case "__vdso_gettimeofday" -> assembleJump(SharedPage.GETTIMEOFDAY);
                case "__vdso_time" -> assembleJump(SharedPage.TIME);
                case "__vdso_clock_getres" -> assembleSyscall(SystemCall.CLOCK_GETRES);
                case "__vdso_getcpu" -> assembleSyscall(SystemCall.GETCPU);
                case "__vdso_getrandom" -> assembleEnosysStub();
                default -> new byte[0];
              };
          tracee.patch(vdsoBase + offset, code);
        });
  }

  /** Assembles {@code movabs rax, function; jmp rax}. */
  private static byte[] assembleJump(int functionOffset) {
    return Structs.allocate(12)
        .putShort((short) 0xb848)
        .putLong(SharedPage.CODE_ADDRESS + functionOffset)
        .putShort((short) 0xe0ff)
        .array();
  }

  /** Assembles {@code mov eax, number; syscall; ret}. */
  private static byte[] assembleSyscall(SystemCall call) {
    return Structs.allocate(8)
        .put((byte) 0xb8)
        .putInt(call.number())
        .putShort((short) 0x050f)
        .put((byte) 0xc3)
        .array();
  }

  /** Assembles {@code mov rax, -ENOSYS; ret}. */
  private static byte[] assembleEnosysStub() {
    return Structs.allocate(8)
        .put((byte) 0x48)
        .putShort((short) 0xc0c7)
        .putInt(-Errno.ENOSYS)
        .put((byte) 0xc3)
        .array();
  }

  /** Injects system calls before the program starts, using a syscall instruction in the vDSO. */
  private static final class SyscallInjector {

    private final Tracee tracee;
    private final long entryPoint;

    SyscallInjector(Tracee tracee, long syscallInstructionAddress) {
      this.tracee = tracee;
      this.entryPoint = tracee.get(RIP);
      tracee.set(RIP, syscallInstructionAddress + Tracee.SYSCALL_INSTRUCTION_BYTES);
    }

    long inject(SystemCall call, long... arguments) {
      long result = tracee.inject(/* isBeforeCall= */ false, call, arguments);
      if (result < 0) {
        throw new IllegalStateException(
            call + " failed while setting up a program: errno " + -result);
      }
      return result;
    }

    long scratchAddress() {
      return tracee.get(RSP) - SCRATCH_OFFSET;
    }

    long copyToScratch(String text) throws BadAddressException {
      tracee.write(scratchAddress(), (text + '\0').getBytes(StandardCharsets.UTF_8));
      return scratchAddress();
    }

    void returnToEntryPoint() {
      tracee.set(RIP, entryPoint);
      tracee.set(RAX, 0);
      tracee.set(ORIG_RAX, -1);
      tracee.writeRegisters();
    }
  }
}

package dev.faultline.harness.linux.trace;

import static dev.faultline.harness.linux.abi.Ptrace.NT_X86_XSTATE;
import static dev.faultline.harness.linux.abi.Ptrace.ORIG_RAX;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_CONT;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_EVENT_CLONE;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_EVENT_EXEC;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_EVENT_EXIT;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_EVENT_FORK;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_EVENT_SECCOMP;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_EVENT_VFORK;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_GETEVENTMSG;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_GETFPREGS;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_GETREGS;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_GETREGSET;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_GETSIGINFO;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_GETSIGMASK;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_O_EXITKILL;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_O_TRACECLONE;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_O_TRACEEXEC;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_O_TRACEEXIT;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_O_TRACEFORK;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_O_TRACESECCOMP;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_O_TRACESYSGOOD;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_O_TRACEVFORK;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_PEEKTEXT;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_POKETEXT;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_SEIZE;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_SETREGS;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_SETSIGINFO;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_SETSIGMASK;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_SINGLESTEP;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_SYSCALL;
import static dev.faultline.harness.linux.abi.Ptrace.R10;
import static dev.faultline.harness.linux.abi.Ptrace.R8;
import static dev.faultline.harness.linux.abi.Ptrace.R9;
import static dev.faultline.harness.linux.abi.Ptrace.RAX;
import static dev.faultline.harness.linux.abi.Ptrace.RDI;
import static dev.faultline.harness.linux.abi.Ptrace.RDX;
import static dev.faultline.harness.linux.abi.Ptrace.RIP;
import static dev.faultline.harness.linux.abi.Ptrace.RSI;
import static dev.faultline.harness.linux.abi.Ptrace.SIZEOF_USER_FPREGS_STRUCT;
import static dev.faultline.harness.linux.abi.Ptrace.SIZEOF_USER_REGS_STRUCT;
import static dev.faultline.harness.linux.abi.Ptrace.XSAVE_HDR_OFFSET;
import static dev.faultline.harness.linux.abi.Ptrace.XSAVE_HDR_SIZE;
import static dev.faultline.harness.linux.abi.Resource.RLIMIT_NOFILE;
import static dev.faultline.harness.linux.abi.Signal.SIGRTMAX;
import static dev.faultline.harness.linux.abi.Signal.SIGSTOP;
import static dev.faultline.harness.linux.abi.Signal.SIGTRAP;
import static dev.faultline.harness.linux.abi.Signal.SIZEOF_SIGINFO;
import static dev.faultline.harness.linux.abi.Wait.WNOHANG;
import static dev.faultline.harness.linux.abi.Wait.W_STOPPED;
import static dev.faultline.harness.linux.abi.Wait.__WALL;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.simulation.kernel.Errno;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A thread under ptrace(2), with access to its registers, memory and stops. Except for attaching
 * and waiting, the methods require the thread to be stopped.
 */
public final class Tracee {

  private static final int REGISTER_COUNT = SIZEOF_USER_REGS_STRUCT / Long.BYTES;

  /** The registers that hold the six arguments of a system call. See syscall(2). */
  private static final int[] ARGUMENT_REGISTERS = {RDI, RSI, RDX, R10, R8, R9};

  /** The words of {@code struct user_regs_struct}, in the order of the registers' encoding. */
  private static final int[] REGISTER_BY_ENCODING = {
    10, 11, 12, 5, 19, 4, 13, 14, 9, 8, 7, 6, 3, 2, 1, 0
  };

  /** How far a resumed thread runs. */
  public enum Until {
    /** To the next seccomp stop, signal or ptrace event. */
    SECCOMP(PTRACE_CONT),
    /** Also to the next entry to or exit from a system call. */
    SYSCALL(PTRACE_SYSCALL),
    /** For one instruction, after which it stops with SIGTRAP. */
    STEP(PTRACE_SINGLESTEP);

    private final int request;

    Until(int request) {
      this.request = request;
    }
  }

  // Stop codes: the wait status shifted right by 8 bits.
  public static final int SYSCALL_STOP = SIGTRAP | 0x80;
  public static final int FORK_STOP = SIGTRAP | PTRACE_EVENT_FORK << 8;
  public static final int VFORK_STOP = SIGTRAP | PTRACE_EVENT_VFORK << 8;
  public static final int CLONE_STOP = SIGTRAP | PTRACE_EVENT_CLONE << 8;
  public static final int EXEC_STOP = SIGTRAP | PTRACE_EVENT_EXEC << 8;
  public static final int EXIT_STOP = SIGTRAP | PTRACE_EVENT_EXIT << 8;
  public static final int SECCOMP_STOP = SIGTRAP | PTRACE_EVENT_SECCOMP << 8;

  /** The ptrace options. PTRACE_O_EXITKILL ensures that no program outlives this JVM. */
  private static final int OPTIONS =
      PTRACE_O_TRACESYSGOOD
          | PTRACE_O_TRACEFORK
          | PTRACE_O_TRACEVFORK
          | PTRACE_O_TRACECLONE
          | PTRACE_O_TRACEEXEC
          | PTRACE_O_TRACEEXIT
          | PTRACE_O_TRACESECCOMP
          | PTRACE_O_EXITKILL;

  public static final int SYSCALL_INSTRUCTION_BYTES = 2;

  /** The breakpoint instruction. It raises SIGTRAP, with the instruction pointer just after it. */
  public static final byte INT3 = (byte) 0xcc;

  private static final int MAX_XSAVE_BYTES = 1 << 14;

  private final CLibrary libc;
  private int tid;

  /** The cached registers, which ptrace reads and writes through {@link #kernelRegisters}. */
  private final long[] registers = new long[REGISTER_COUNT];

  private final MemorySegment kernelRegisters;

  /** The output buffer of ptrace and wait4, sized for a {@code siginfo_t}. */
  private final MemorySegment result;

  /**
   * Whether an injected call has blocked all signals. {@link #savedMask} is restored afterwards.
   */
  private boolean hasMaskedSignals;

  private long savedMask;

  /**
   * The local and the remote {@code struct iovec} for process_vm_readv(2) and process_vm_writev(2).
   */
  private final long[] vectors = new long[4];

  private final MemorySegment nativeIovecs;

  public Tracee(CLibrary libc, int tid) {
    this.libc = libc;
    this.tid = tid;
    this.kernelRegisters = libc.arena().allocate(REGISTER_COUNT * (long) Long.BYTES, Long.BYTES);
    this.result = libc.arena().allocate(SIZEOF_SIGINFO, Long.BYTES);
    this.nativeIovecs = libc.arena().allocate(vectors.length * (long) Long.BYTES, Long.BYTES);
  }

  /** Returns the thread id on the host. */
  public int tid() {
    return tid;
  }

  /** Adopts the thread group leader's id, as a thread does that calls execve(2). */
  public void setId(int leaderId) {
    tid = leaderId;
  }

  private long ptrace(int request, long data) {
    return libc.call(SystemCall.PTRACE, request, tid, 0, data, 0, 0);
  }

  private void ptraceOrThrow(int request, long data) {
    long error = ptrace(request, data);
    if (error < 0) {
      throw new IllegalStateException(
          "ptrace request " + request + " failed for thread " + tid + ": errno " + -error);
    }
  }

  /** Attaches to the running thread with PTRACE_SEIZE. Returns 0 or a negated errno. */
  public long seize() {
    return ptrace(PTRACE_SEIZE, OPTIONS);
  }

  // Stops.

  /**
   * Resumes the thread and waits for its next stop.
   *
   * @param signal the signal to deliver if this is a signal-delivery-stop, otherwise 0
   * @return a stop code such as {@link #SECCOMP_STOP}, a signal number, or -1 if the thread exited
   */
  public int resume(Until until, int signal) {
    long error = ptrace(until.request, signal);
    if (error < 0 && error != -Errno.ESRCH) { // ESRCH means that it was killed.
      throw new IllegalStateException("cannot resume thread " + tid + ": errno " + -error);
    }
    return await();
  }

  /** Like {@link #resume} until a seccomp stop, but signals stay pending. */
  public int resumeWithSignalsBlocked() {
    long mask = blockedSignals();
    setSignalMask(~0L);
    int stop = resume(Until.SECCOMP, 0);
    setSignalMask(mask);
    return stop;
  }

  /** Waits for the next stop, and returns it as {@link #resume} does. */
  public int await() {
    return await(__WALL);
  }

  /** Like {@link #await}, but returns 0 at once if the thread is still running. */
  public int poll() {
    return await(__WALL | WNOHANG);
  }

  private int await(int options) {
    long waitResult;
    do {
      waitResult = libc.call(SystemCall.WAIT4, tid, result.address(), options, 0, 0, 0);
    } while (waitResult == -Errno.EINTR);
    int status = result.get(JAVA_INT, 0);
    return waitResult == 0
        ? 0
        : waitResult == tid && (status & 0xff) == W_STOPPED ? status >>> 8 : -1;
  }

  /** Resumes the thread through all stops until it has exited. */
  public void runToExit() {
    while (resume(Until.SECCOMP, 0) >= 0) {
      // Ignore the stop.
    }
  }

  public void resumeWithoutWaiting(Until until) {
    ptrace(until.request, 0);
  }

  /** Returns the PTRACE_GETEVENTMSG value: a new thread's host id, or an exit status. */
  public long eventMessage() {
    ptraceOrThrow(PTRACE_GETEVENTMSG, result.address());
    return result.get(JAVA_LONG, 0);
  }

  /** Returns the address of the thread's robust futex list, or 0. See get_robust_list(2). */
  public long robustList() {
    long error =
        libc.call(SystemCall.GET_ROBUST_LIST, tid, result.address(), result.address() + Long.BYTES);
    return error < 0 ? 0 : result.get(JAVA_LONG, 0);
  }

  /** Sets the soft RLIMIT_NOFILE as far as the hard limit allows, and returns the new value. */
  public long setFileLimit(long limit) {
    libc.call(SystemCall.PRLIMIT64, tid, RLIMIT_NOFILE, 0, result.address(), 0, 0);
    long granted = Math.min(limit, result.get(JAVA_LONG, Long.BYTES));
    result.set(JAVA_LONG, 0, granted);
    libc.call(SystemCall.PRLIMIT64, tid, RLIMIT_NOFILE, result.address(), 0, 0, 0);
    return granted;
  }

  /** Returns the thread's signal mask. Bit 0 stands for signal 1. */
  public long blockedSignals() {
    long error =
        libc.call(SystemCall.PTRACE, PTRACE_GETSIGMASK, tid, Long.BYTES, result.address(), 0, 0);
    return error < 0 ? 0 : result.get(JAVA_LONG, 0);
  }

  /** Returns the {@code siginfo_t} of the current stop. {@link #setSiginfo} writes changes back. */
  public MemorySegment getSiginfo() {
    ptraceOrThrow(PTRACE_GETSIGINFO, result.address());
    return result;
  }

  public void setSiginfo() {
    ptraceOrThrow(PTRACE_SETSIGINFO, result.address());
  }

  // Registers.

  /**
   * Returns the index, for {@link #get}, of the register that instructions encode as {@code
   * number}.
   */
  public static int registerIndex(int number) {
    return REGISTER_BY_ENCODING[number];
  }

  public void readRegisters() {
    ptraceOrThrow(PTRACE_GETREGS, kernelRegisters.address());
    MemorySegment.copy(kernelRegisters, JAVA_LONG, 0, registers, 0, REGISTER_COUNT);
  }

  /** Returns the x87 and SSE registers, as a {@code struct user_fpregs_struct}. */
  public byte[] floatingPointRegisters() {
    MemorySegment buffer =
        libc.buffer(SIZEOF_USER_FPREGS_STRUCT).asSlice(0, SIZEOF_USER_FPREGS_STRUCT).fill((byte) 0);
    ptrace(PTRACE_GETFPREGS, buffer.address());
    return buffer.toArray(JAVA_BYTE);
  }

  /** Returns the x87, SSE and AVX registers as an XSAVE area, with its header zeroed. */
  byte[] extendedRegisters() {
    MemorySegment buffer = libc.buffer(MAX_XSAVE_BYTES).asSlice(0, MAX_XSAVE_BYTES).fill((byte) 0);
    nativeIovecs.set(JAVA_LONG, 0, buffer.address());
    nativeIovecs.set(JAVA_LONG, Long.BYTES, MAX_XSAVE_BYTES);
    if (libc.call(
            SystemCall.PTRACE, PTRACE_GETREGSET, tid, NT_X86_XSTATE, nativeIovecs.address(), 0, 0)
        < 0) {
      return floatingPointRegisters(); // The processor has no XSAVE, and so no AVX.
    }
    buffer.asSlice(XSAVE_HDR_OFFSET, XSAVE_HDR_SIZE).fill((byte) 0);
    return buffer.toArray(JAVA_BYTE);
  }

  public void writeRegisters() {
    MemorySegment.copy(registers, 0, kernelRegisters, JAVA_LONG, 0, REGISTER_COUNT);
    ptraceOrThrow(PTRACE_SETREGS, kernelRegisters.address());
  }

  /** Returns a copy of the cached registers. */
  public long[] cachedRegisters() {
    return registers.clone();
  }

  /** Reads the registers without caching them. The result is empty if the thread has exited. */
  public long[] peekRegisters() {
    return ptrace(PTRACE_GETREGS, kernelRegisters.address()) < 0
        ? new long[0]
        : kernelRegisters.toArray(JAVA_LONG);
  }

  public long get(int register) {
    return registers[register];
  }

  public void set(int register, long value) {
    registers[register] = value;
  }

  public long argument(int index) {
    return get(ARGUMENT_REGISTERS[index]);
  }

  /**
   * Executes a system call in the thread and returns its result. The thread must be at a seccomp
   * stop ({@code isBeforeCall}) or directly after a syscall instruction. It ends up at the exit of
   * the injected call. Only the cached registers are restored; {@link #writeRegisters} applies
   * them.
   */
  public long inject(boolean isBeforeCall, SystemCall call, long... arguments) {
    long[] savedRegisters = registers.clone();
    if (isBeforeCall) {
      set(ORIG_RAX, call.number());
    } else {
      set(RIP, get(RIP) - SYSCALL_INSTRUCTION_BYTES);
      set(RAX, call.number());
      set(ORIG_RAX, -1);
    }
    for (int i = 0; i < arguments.length; i++) {
      set(ARGUMENT_REGISTERS[i], arguments[i]);
    }
    writeRegisters();
    if (!isBeforeCall) {
      runToSyscallStop(call);
    }
    runToSyscallStop(call);
    if (hasMaskedSignals) {
      hasMaskedSignals = false;
      setSignalMask(savedMask);
    }
    readRegisters();
    long returned = get(RAX);
    System.arraycopy(savedRegisters, 0, registers, 0, REGISTER_COUNT);
    return returned;
  }

  /**
   * Executes an execve(2) in a thread that is directly after a syscall instruction. Returns 0 with
   * the thread at its {@link #EXEC_STOP}, or a negated errno.
   */
  long injectExecve(long path, long argv, long envp) {
    set(RIP, get(RIP) - SYSCALL_INSTRUCTION_BYTES);
    set(RAX, SystemCall.EXECVE.number());
    set(ORIG_RAX, -1);
    set(RDI, path);
    set(RSI, argv);
    set(RDX, envp);
    writeRegisters();
    runToSyscallStop(SystemCall.EXECVE);
    if (resume(Until.SYSCALL, 0) == EXEC_STOP) {
      return 0;
    }
    readRegisters();
    return get(RAX);
  }

  /** Runs to the next system call entry or exit. Signals are deferred until the program resumes. */
  private void runToSyscallStop(SystemCall call) {
    int stop;
    int signal = 0;
    do {
      stop = resume(Until.SYSCALL, signal);
      if (stop < 0) {
        throw new IllegalStateException("a traced program exited during " + call);
      }
      signal = stop <= SIGRTMAX && stop != SIGSTOP ? stop : 0;
      if (signal != 0 && !hasMaskedSignals) {
        savedMask = blockedSignals();
        hasMaskedSignals = true;
        setSignalMask(~0L); // The kernel requeues a signal that is blocked.
      }
    } while (stop != SYSCALL_STOP); // A seccomp stop may come first.
  }

  void setSignalMask(long signals) {
    result.set(JAVA_LONG, 0, signals);
    libc.call(SystemCall.PTRACE, PTRACE_SETSIGMASK, tid, Long.BYTES, result.address(), 0, 0);
  }

  // Memory.

  public byte[] read(long address, int length) throws BadAddressException {
    byte[] data = new byte[length];
    if (length > 0 && readSome(address, data) != length) {
      throw new BadAddressException(address);
    }
    return data;
  }

  /** Reads up to {@code data.length} bytes. Returns the number read, or a negated errno. */
  public int readSome(long address, byte[] data) {
    MemorySegment localBuffer = libc.buffer(data.length);
    int count =
        (int) transferMemory(SystemCall.PROCESS_VM_READV, localBuffer, address, data.length);
    MemorySegment.copy(localBuffer, JAVA_BYTE, 0, data, 0, Math.max(count, 0));
    return count;
  }

  public void write(long address, byte[] data) throws BadAddressException {
    if (data.length > 0) {
      MemorySegment localBuffer = libc.buffer(data.length);
      MemorySegment.copy(data, 0, localBuffer, JAVA_BYTE, 0, data.length);
      if (transferMemory(SystemCall.PROCESS_VM_WRITEV, localBuffer, address, data.length)
          != data.length) {
        throw new BadAddressException(address);
      }
    }
  }

  /** Writes {@code code} with PTRACE_POKETEXT, which also works on read-only pages. */
  public void patch(long address, byte[] code) {
    byte[] padded = Arrays.copyOf(code, (code.length + Long.BYTES - 1) / Long.BYTES * Long.BYTES);
    if (padded.length > code.length) { // Preserve the rest of the last word.
      long last = address + padded.length - Long.BYTES;
      libc.call(SystemCall.PTRACE, PTRACE_PEEKTEXT, tid, last, result.address(), 0, 0);
      for (int i = code.length; i < padded.length; i++) {
        padded[i] = result.get(JAVA_BYTE, i + Long.BYTES - padded.length);
      }
    }
    ByteBuffer words = ByteBuffer.wrap(padded).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < padded.length; i += Long.BYTES) {
      long error =
          libc.call(SystemCall.PTRACE, PTRACE_POKETEXT, tid, address + i, words.getLong(i), 0, 0);
      if (error < 0) {
        throw new IllegalStateException("cannot patch the code of a program: errno " + -error);
      }
    }
  }

  /**
   * Replaces one byte of code, if it is mapped. Unlike {@link #patch}, this also works at the end
   * of a mapping.
   */
  public void patchByte(long address, byte value) {
    long word = address & -Long.BYTES;
    if (libc.call(SystemCall.PTRACE, PTRACE_PEEKTEXT, tid, word, result.address(), 0, 0) >= 0) {
      result.set(JAVA_BYTE, address - word, value);
      libc.call(SystemCall.PTRACE, PTRACE_POKETEXT, tid, word, result.get(JAVA_LONG, 0), 0, 0);
    }
  }

  /** Calls process_vm_readv or process_vm_writev. Returns the bytes copied, or a negated errno. */
  private long transferMemory(
      SystemCall call, MemorySegment localBuffer, long remoteAddress, long length) {
    vectors[0] = localBuffer.address();
    vectors[1] = length;
    vectors[2] = remoteAddress;
    vectors[3] = length;
    MemorySegment.copy(vectors, 0, nativeIovecs, JAVA_LONG, 0, vectors.length);
    long iovecAddress = nativeIovecs.address();
    return libc.call(call, tid, iovecAddress, 1, iovecAddress + 2 * Long.BYTES, 1, 0);
  }
}

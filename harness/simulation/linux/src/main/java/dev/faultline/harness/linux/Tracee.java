package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Ptrace.ORIG_RAX;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_CONT;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_EVENT_CLONE;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_EVENT_EXEC;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_EVENT_EXIT;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_EVENT_FORK;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_EVENT_SECCOMP;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_EVENT_VFORK;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_GETEVENTMSG;
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_GETREGS;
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
import static dev.faultline.harness.linux.abi.Ptrace.PTRACE_SYSCALL;
import static dev.faultline.harness.linux.abi.Ptrace.R10;
import static dev.faultline.harness.linux.abi.Ptrace.R8;
import static dev.faultline.harness.linux.abi.Ptrace.R9;
import static dev.faultline.harness.linux.abi.Ptrace.RAX;
import static dev.faultline.harness.linux.abi.Ptrace.RDI;
import static dev.faultline.harness.linux.abi.Ptrace.RDX;
import static dev.faultline.harness.linux.abi.Ptrace.RIP;
import static dev.faultline.harness.linux.abi.Ptrace.RSI;
import static dev.faultline.harness.linux.abi.Ptrace.SIZEOF_USER_REGS_STRUCT;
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
import dev.faultline.harness.unmodified.descriptors.Errno;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A thread of a program as the kernel shows it to the one that traces it: its registers, its memory
 * and its stops. It is stopped whenever a method is called.
 */
final class Tracee {

  private static final int REGISTERS = SIZEOF_USER_REGS_STRUCT / Long.BYTES;

  /** Where a call has its arguments. */
  private static final int[] ARGUMENTS = {RDI, RSI, RDX, R10, R8, R9};

  /** How to go on. */
  enum Until {
    /** Until the filter or a signal stops it. */
    SECCOMP(PTRACE_CONT),
    /** Until a call begins or ends, too. */
    SYSCALL(PTRACE_SYSCALL);

    private final int request;

    Until(int request) {
      this.request = request;
    }
  }

  // What waitpid says of a stop, without its lowest byte.
  static final int SYSCALL_STOP = SIGTRAP | 0x80;
  static final int FORK_STOP = SIGTRAP | PTRACE_EVENT_FORK << 8;
  static final int VFORK_STOP = SIGTRAP | PTRACE_EVENT_VFORK << 8;
  static final int CLONE_STOP = SIGTRAP | PTRACE_EVENT_CLONE << 8;
  static final int EXEC_STOP = SIGTRAP | PTRACE_EVENT_EXEC << 8;
  static final int EXIT_STOP = SIGTRAP | PTRACE_EVENT_EXIT << 8;
  static final int SECCOMP_STOP = SIGTRAP | PTRACE_EVENT_SECCOMP << 8;

  /** PTRACE_O_TRACESYSGOOD, the events above, and PTRACE_O_EXITKILL: no program outlives us. */
  private static final int OPTIONS =
      PTRACE_O_TRACESYSGOOD
          | PTRACE_O_TRACEFORK
          | PTRACE_O_TRACEVFORK
          | PTRACE_O_TRACECLONE
          | PTRACE_O_TRACEEXEC
          | PTRACE_O_TRACEEXIT
          | PTRACE_O_TRACESECCOMP
          | PTRACE_O_EXITKILL;

  static final int SYSCALL_BYTES = 2;

  private final CLibrary library;
  private int tid;

  /** The registers as they were read last; the kernel copies them from and to the other place. */
  private final long[] registers = new long[REGISTERS];

  private final MemorySegment kernelRegisters;

  /** For all that a request returns; struct siginfo is the largest. */
  private final MemorySegment result;

  /** Whether all signals are held back, and which ones are when it goes on. */
  private boolean hasMaskedSignals;

  private long savedMask;

  /** Two struct iovec, ours and the program's, and where the kernel reads them. */
  private final long[] vectors = new long[4];

  private final MemorySegment kernelVectors;

  Tracee(CLibrary library, int tid) {
    this.library = library;
    this.tid = tid;
    this.kernelRegisters = library.arena().allocate(REGISTERS * (long) Long.BYTES, Long.BYTES);
    this.result = library.arena().allocate(SIZEOF_SIGINFO, Long.BYTES);
    this.kernelVectors = library.arena().allocate(vectors.length * (long) Long.BYTES, Long.BYTES);
  }

  /** Returns the number that the kernel knows it by. */
  int tid() {
    return tid;
  }

  /** Takes the number of its process's first thread, whose place it took by running a program. */
  void setId(int leaderId) {
    tid = leaderId;
  }

  private long ptrace(int request, long data) {
    return library.call(SystemCall.PTRACE, request, tid, 0, data, 0, 0);
  }

  private void ptraceOrThrow(int request, long data) {
    long error = ptrace(request, data);
    if (error < 0) {
      throw new IllegalStateException(
          "ptrace request " + request + " failed for thread " + tid + ": errno " + -error);
    }
  }

  /** Begins to trace a program that runs; returns the negated error if that is refused. */
  long seize() {
    return ptrace(PTRACE_SEIZE, OPTIONS);
  }

  // Stops.

  /**
   * Lets it go on until it stops again.
   *
   * @param signal the one that it gets, which it must have been stopped by; else 0
   * @return what stopped it, such as {@link #SECCOMP_STOP} or a signal; negative if it has ended
   */
  int resume(Until until, int signal) {
    long error = ptrace(until.request, signal);
    if (error < 0 && error != -Errno.ESRCH) { // It may have been killed.
      throw new IllegalStateException("cannot resume thread " + tid + ": errno " + -error);
    }
    return await();
  }

  /** Waits for its next stop; see {@link #resume}. */
  int await() {
    return await(__WALL);
  }

  /** Returns its next stop as {@link #resume} does; 0 if it runs. */
  int poll() {
    return await(__WALL | WNOHANG);
  }

  private int await(int options) {
    long found;
    do {
      found = library.call(SystemCall.WAIT4, tid, result.address(), options, 0, 0, 0);
    } while (found == -Errno.EINTR);
    int status = result.get(JAVA_INT, 0);
    return found == 0 ? 0 : found == tid && (status & 0xff) == W_STOPPED ? status >>> 8 : -1;
  }

  /** Lets it go on to its end. */
  void runToExit() {
    while (resume(Until.SECCOMP, 0) >= 0) {
      // Stops on the way.
    }
  }

  /** Lets it go on, without waiting for anything. */
  void resumeWithoutWaiting() {
    ptrace(Until.SECCOMP.request, 0);
  }

  /** Returns what the kernel says of the event that stopped it, such as the new thread's number. */
  long eventMessage() {
    ptraceOrThrow(PTRACE_GETEVENTMSG, result.address());
    return result.get(JAVA_LONG, 0);
  }

  /** Returns which signals it holds back, one bit each; signal 1 is the lowest. */
  long blockedSignals() {
    long error =
        library.call(SystemCall.PTRACE, PTRACE_GETSIGMASK, tid, Long.BYTES, result.address(), 0, 0);
    return error < 0 ? 0 : result.get(JAVA_LONG, 0);
  }

  /** Returns the signal that stopped it, as struct siginfo; {@link #setSiginfo} gives it back. */
  MemorySegment getSiginfo() {
    ptraceOrThrow(PTRACE_GETSIGINFO, result.address());
    return result;
  }

  void setSiginfo() {
    ptraceOrThrow(PTRACE_SETSIGINFO, result.address());
  }

  // Registers.

  void readRegisters() {
    ptraceOrThrow(PTRACE_GETREGS, kernelRegisters.address());
    MemorySegment.copy(kernelRegisters, JAVA_LONG, 0, registers, 0, REGISTERS);
  }

  void writeRegisters() {
    MemorySegment.copy(registers, 0, kernelRegisters, JAVA_LONG, 0, REGISTERS);
    ptraceOrThrow(PTRACE_SETREGS, kernelRegisters.address());
  }

  long get(int register) {
    return registers[register];
  }

  void set(int register, long value) {
    registers[register] = value;
  }

  long argument(int index) {
    return get(ARGUMENTS[index]);
  }

  /**
   * Makes another call in the thread, which was stopped by the filter before one, or at the end of
   * one. It is stopped at the end of it then; what {@link #get} tells is as it was before.
   */
  long inject(boolean isBeforeCall, SystemCall call, long... arguments) {
    long[] before = registers.clone();
    if (isBeforeCall) {
      set(ORIG_RAX, call.number());
    } else {
      set(RIP, get(RIP) - SYSCALL_BYTES);
      set(RAX, call.number());
      set(ORIG_RAX, -1);
    }
    for (int i = 0; i < arguments.length; i++) {
      set(ARGUMENTS[i], arguments[i]);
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
    System.arraycopy(before, 0, registers, 0, REGISTERS);
    return returned;
  }

  /** Lets it go on to the beginning or the end of a call. Signals come when the program goes on. */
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
        setSignalMask(~0L); // The kernel keeps it then.
      }
    } while (stop != SYSCALL_STOP); // It may stop at the filter first.
  }

  private void setSignalMask(long signals) {
    result.set(JAVA_LONG, 0, signals);
    library.call(SystemCall.PTRACE, PTRACE_SETSIGMASK, tid, Long.BYTES, result.address(), 0, 0);
  }

  // Memory.

  byte[] read(long address, int length) throws BadAddressException {
    byte[] data = new byte[length];
    if (length > 0 && readSome(address, data) != length) {
      throw new BadAddressException(address);
    }
    return data;
  }

  /** Reads what there is of {@code data.length} bytes, and returns how many there are. */
  int readSome(long address, byte[] data) {
    MemorySegment own = library.buffer(data.length);
    int count = (int) transfer(SystemCall.PROCESS_VM_READV, own, address, data.length);
    MemorySegment.copy(own, JAVA_BYTE, 0, data, 0, Math.max(count, 0));
    return count;
  }

  void write(long address, byte[] data) throws BadAddressException {
    if (data.length > 0) {
      MemorySegment own = library.buffer(data.length);
      MemorySegment.copy(data, 0, own, JAVA_BYTE, 0, data.length);
      if (transfer(SystemCall.PROCESS_VM_WRITEV, own, address, data.length) != data.length) {
        throw new BadAddressException(address);
      }
    }
  }

  /** Writes {@code code}, also where the program itself may not write. */
  void patch(long address, byte[] code) {
    byte[] whole = Arrays.copyOf(code, (code.length + Long.BYTES - 1) / Long.BYTES * Long.BYTES);
    if (whole.length > code.length) { // What follows stays as it is.
      long last = address + whole.length - Long.BYTES;
      library.call(SystemCall.PTRACE, PTRACE_PEEKTEXT, tid, last, result.address(), 0, 0);
      for (int i = code.length; i < whole.length; i++) {
        whole[i] = result.get(JAVA_BYTE, i + Long.BYTES - whole.length);
      }
    }
    ByteBuffer words = ByteBuffer.wrap(whole).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < whole.length; i += Long.BYTES) {
      long error =
          library.call(
              SystemCall.PTRACE, PTRACE_POKETEXT, tid, address + i, words.getLong(i), 0, 0);
      if (error < 0) {
        throw new IllegalStateException("cannot patch the code of a program: errno " + -error);
      }
    }
  }

  private long transfer(SystemCall call, MemorySegment own, long address, long length) {
    vectors[0] = own.address();
    vectors[1] = length;
    vectors[2] = address;
    vectors[3] = length;
    MemorySegment.copy(vectors, 0, kernelVectors, JAVA_LONG, 0, vectors.length);
    long at = kernelVectors.address();
    return library.call(call, tid, at, 1, at + 2 * Long.BYTES, 1, 0);
  }
}

package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.O_CLOEXEC;
import static dev.faultline.harness.simulation.kernel.Socket.AF_UNIX;
import static dev.faultline.harness.simulation.kernel.Socket.SOCK_STREAM;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.trace.CLibrary;
import java.lang.foreign.MemorySegment;
import java.util.BitSet;
import java.util.stream.IntStream;

/**
 * Pins a thread, and the programs that it starts later, to one CPU. Only one of them runs at a
 * time, and a context switch on one CPU is cheaper than a wakeup across two.
 *
 * <p>Concurrent simulations must not choose the same CPU while another is idle. Each therefore
 * binds a socket to an abstract name (see unix(7)) for its CPU, which the kernel releases however
 * the process ends. The socket never listens.
 */
final class CpuReservation {
  /** The size of glibc's cpu_set_t. */
  private static final int MASK_BYTES = 128;

  private final CLibrary libc;
  private long socket = -1;

  CpuReservation(CLibrary libc) {
    this.libc = libc;
  }

  /** Pins the calling thread to its current CPU, unless that is reserved and another is not. */
  void pin() {
    MemorySegment mask = libc.arena().allocate(MASK_BYTES, Long.BYTES);
    libc.call(SystemCall.GETCPU, mask.address(), 0, 0);
    int current = mask.get(JAVA_INT, 0);
    if (libc.call(SystemCall.SCHED_GETAFFINITY, 0, MASK_BYTES, mask.address()) < 0) {
      return;
    }
    IntStream allowed = BitSet.valueOf(mask.toArray(JAVA_LONG)).stream();
    socket = libc.call(SystemCall.SOCKET, AF_UNIX, SOCK_STREAM | O_CLOEXEC, 0);
    int cpu =
        reserve(current) ? current : allowed.filter(this::reserve).findFirst().orElse(current);
    mask.fill((byte) 0).setAtIndex(JAVA_LONG, cpu / Long.SIZE, 1L << (cpu % Long.SIZE));
    libc.call(SystemCall.SCHED_SETAFFINITY, 0, MASK_BYTES, mask.address());
  }

  private boolean reserve(int cpu) {
    // A sockaddr_un: two bytes for the family, then a name that begins with a null byte.
    MemorySegment address = libc.arena().allocateFrom("\0\0\0faultline-cpu-" + cpu);
    address.set(JAVA_SHORT_UNALIGNED, 0, (short) AF_UNIX);
    return libc.call(SystemCall.BIND, socket, address.address(), address.byteSize()) == 0;
  }

  void release() {
    if (socket >= 0) {
      libc.call(SystemCall.CLOSE, socket, 0, 0);
      socket = -1;
    }
  }
}

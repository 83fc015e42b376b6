package dev.faultline.harness.linux.trace;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.faultline.harness.linux.abi.Time;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;

/**
 * Memory that is mapped into every simulated program, so that common operations need no ptrace
 * stop. It consists of one page of machine code, and a data area per node that this JVM also maps.
 *
 * <p>The code is assembled from the resource {@code page.s}, and {@code SharedPageIT} checks that
 * they match. A <em>slice</em> is one run of a thread, up to its next scheduled system call.
 */
public final class SharedPage implements AutoCloseable {

  /** The address of the code in every program, below all of the program's own mappings. */
  public static final long CODE_ADDRESS = 0x100000;

  public static final int CODE_BYTES = 4096;

  /** The address of an empty C string in every program. */
  public static final long EMPTY_STRING = CODE_ADDRESS + CODE_BYTES - 1;

  /** The address of the node's data area in every program. */
  public static final long DATA_ADDRESS = CODE_ADDRESS + CODE_BYTES;

  public static final int DATA_BYTES = 1 << 17;

  /** The offset in the data area of the scratch memory for injected system calls. */
  public static final int SCRATCH_OFFSET = 4096;

  public static final int SCRATCH_BYTES = 7 * 4096;

  public static final String FILE_NAME = "faultline.page";

  /** The number of data areas in the backing file. A <em>slot</em> is the index of one. */
  private static final int SLOTS = 64;

  /** The slot shared by programs that are not nodes, such as test commands. */
  public static final int COMMAND_SLOT = SLOTS - 1;

  /** The offset of {@code clock_gettime} in the code. The other entry points follow. */
  public static final int CLOCK_GETTIME = 0;

  public static final int GETTIMEOFDAY = 0x50;
  public static final int TIME = 0x90;

  // The entry points that replace system call instructions in Go programs.
  static final int GO_EPOLL = 0xc0;
  static final int GO_FUTEX = 0xf0;
  static final int GO_CALL = 0x130;

  private static final byte[] MACHINE_CODE =
      HexFormat.of()
          .parseHex(
              "89ff83ff07773eb8f30000000fa3f8733441b80010100041ff404841f74048ff030000742049"
                  + "830014498b00490344f808b900ca9a3b31d248f7f14889064889560831c0c3b8e40000000f05"
                  + "c30f1f00e8ca01000049830014498b0049034008b9e803000031d248f7f1b940420f0031d248"
                  + "f7f14885ff74074889074889570831c0c366662e0f1f8400000000006690e88a010000498300"
                  + "14498b0049034008b900ca9a3b31d248f7f14885ff7403488907c366662e0f1f840000000000"
                  + "6690b8190100004585d2751641bb00101000413b7b58750a498103c800000031c0c30f05c366"
                  + "662e0f1f8400000000006690b8ca00000081fe81000000752e41bb00101000418b4b5081f980"
                  + "000000731c41ff4350c1e1044d8d9c0b0004000049893b41895308b801000000c30f05c36690"
                  + "83f80176253d1901000075154585d2751041bb00101000413b7b58750431c0eb6a0f05483d01"
                  + "f0ffffc331c9448d99001c1000413b3b740d83c11081f90001000075e9ebdc85c0755041837b"
                  + "080374d141837b0800752d418b43044839c2722041c743080200000057564889f789cec1e608"
                  + "81c60010110089c1f3a45e5feb0b31c0eb9d48c7c0f5ffffff4881042500101000c8000000eb"
                  + "8a41837b0c007481488d4aff4881f9ff1f00000f8770ffffff8b0c256010100081f9f05f0000"
                  + "0f875dffffff448d990090100041893b418953045756498d7b0889d1f3a45e5f8d4a0f83e1f8"
                  + "010c256010100089d0eb9c41b800101000498138002d31017207b8180000000f05c3");

  /**
   * The offset of the nanoseconds that fast-path operations have consumed in this slice. The value
   * of each clock at the start of the slice follows, indexed by clock id.
   */
  private static final int ELAPSED_OFFSET = 0;

  private static final int CLOCK_COUNT = 8;

  /**
   * The offset of the number of queued futex wakes. Each entry at {@link #WAKE_QUEUE_OFFSET} holds
   * an address and a waiter count.
   */
  private static final int WAKE_COUNT_OFFSET = 80;

  private static final int WAKE_QUEUE_OFFSET = 1024;
  private static final int WAKE_ENTRY_BYTES = 16;

  /** The offset of an epoll descriptor that is known to have no ready events. */
  private static final int IDLE_EPOLL_OFFSET = 88;

  private final Path file;
  private final Arena arena = Arena.ofShared();

  /** The data area of each slot. */
  private final MemorySegment[] slots = new MemorySegment[SLOTS];

  /** A staging buffer for the elapsed time, which starts at zero, and the clocks. */
  private final long[] clocks = new long[1 + CLOCK_COUNT];

  private SharedPage(Path file, FileChannel channel) throws IOException {
    this.file = file;
    MemorySegment memory =
        channel.map(FileChannel.MapMode.READ_WRITE, 0, (long) SLOTS * DATA_BYTES, arena);
    for (int slot = 0; slot < SLOTS; slot++) {
      slots[slot] = memory.asSlice(offsetOf(slot), DATA_BYTES);
    }
  }

  /** Creates the backing file in {@code directory} and maps it. */
  public static SharedPage create(Path directory) throws IOException {
    Path file =
        // Programs see this path, so it must be the same in every run.
        directory.toRealPath().resolve(FILE_NAME);
    Files.deleteIfExists(file);
    Files.createFile(file);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      return new SharedPage(file, channel);
    }
  }

  /** Returns the machine code that is mapped at {@link #CODE_ADDRESS}. */
  public static byte[] machineCode() {
    return MACHINE_CODE.clone();
  }

  public Path file() {
    return file;
  }

  /** Returns the offset of a slot's data area in the backing file. */
  public static long offsetOf(int slot) {
    if (slot >= SLOTS) {
      throw new IllegalArgumentException(
          "the Linux simulator supports at most " + SLOTS + " nodes");
    }
    return (long) slot * DATA_BYTES;
  }

  /**
   * Publishes the clocks to a slot before one of its threads runs.
   *
   * @param idleEpollFd an epoll descriptor without ready events, or -1
   */
  public void beginSlice(int slot, long wallNanos, long monotonicNanos, int idleEpollFd) {
    for (int clock = 0; clock < CLOCK_COUNT; clock++) {
      clocks[1 + clock] = Time.isRealtime(clock) ? wallNanos : monotonicNanos;
    }
    MemorySegment.copy(clocks, 0, slots[slot], JAVA_LONG, ELAPSED_OFFSET, clocks.length);
    slots[slot].set(JAVA_INT, IDLE_EPOLL_OFFSET, idleEpollFd);
  }

  /** Returns the data area of a slot. */
  public MemorySegment data(int slot) {
    return slots[slot];
  }

  /**
   * Returns the virtual time that fast-path operations, such as clock reads, used in this slice.
   */
  public long elapsedNanos(int slot) {
    return slots[slot].get(JAVA_LONG, ELAPSED_OFFSET);
  }

  /** Receives the futex wakes that a Go program queued during a slice. */
  public interface FutexWakeHandler {
    void wake(long address, int maxWoken);
  }

  public void drainFutexWakes(int slot, FutexWakeHandler handler) {
    MemorySegment data = slots[slot];
    int count = data.get(JAVA_INT, WAKE_COUNT_OFFSET);
    if (count > 0) {
      data.set(JAVA_INT, WAKE_COUNT_OFFSET, 0);
      for (long offset = WAKE_QUEUE_OFFSET;
          offset < WAKE_QUEUE_OFFSET + (long) count * WAKE_ENTRY_BYTES;
          offset += WAKE_ENTRY_BYTES) {
        handler.wake(data.get(JAVA_LONG, offset), data.get(JAVA_INT, offset + Long.BYTES));
      }
    }
  }

  @Override
  public void close() throws IOException {
    arena.close();
    Files.deleteIfExists(file);
  }
}

package dev.faultline.harness.linux.trace;

import static dev.faultline.harness.linux.abi.Sched.POSIX_SPAWN_SETSID;
import static dev.faultline.harness.linux.abi.Sched.POSIX_SPAWN_SETSIGDEF;
import static dev.faultline.harness.linux.abi.Sched.POSIX_SPAWN_SETSIGMASK;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import dev.faultline.harness.linux.abi.SystemCall;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Makes system calls and spawns processes from this JVM, through the host's C library. An instance
 * is not thread-safe, because its calls share one errno buffer.
 */
@SuppressWarnings("restricted") // Faultline starts every JVM with native access enabled.
public final class CLibrary {

  private static final Linker LINKER = Linker.nativeLinker();
  private static final Linker.Option CAPTURE_ERRNO = Linker.Option.captureCallState("errno");

  private static final FunctionDescriptor SYSCALL_DESCRIPTOR =
      FunctionDescriptor.of(
          JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);

  /** A handle for syscall(2), which covers everything except posix_spawn(3). */
  private static final MethodHandle SYSCALL_HANDLE =
      downcallCapturingErrno("syscall", SYSCALL_DESCRIPTOR, Linker.Option.firstVariadicArg(1));

  private static final MethodHandle SPAWN =
      downcallCapturingErrno(
          "posix_spawn",
          FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS));

  private static final MethodHandle SPAWN_FILE_ACTIONS_INIT =
      downcallCapturingErrno(
          "posix_spawn_file_actions_init", FunctionDescriptor.of(JAVA_INT, ADDRESS));

  private static final MethodHandle SPAWN_FILE_ACTIONS_ADDDUP2 =
      downcallCapturingErrno(
          "posix_spawn_file_actions_adddup2",
          FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT));

  private static final MethodHandle SPAWN_ATTR_INIT =
      downcallCapturingErrno("posix_spawnattr_init", FunctionDescriptor.of(JAVA_INT, ADDRESS));

  private static final MethodHandle SPAWN_ATTR_SETFLAGS =
      downcallCapturingErrno(
          "posix_spawnattr_setflags", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_SHORT));

  private static final MethodHandle SPAWN_ATTR_SETSIGMASK =
      downcallCapturingErrno(
          "posix_spawnattr_setsigmask", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));

  private static final MethodHandle SPAWN_ATTR_SETSIGDEFAULT =
      downcallCapturingErrno(
          "posix_spawnattr_setsigdefault", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));

  /**
   * Gives the child default signal dispositions, an empty signal mask and a session of its own, so
   * that it gets no signals from the terminal.
   */
  private static final short SPAWN_ATTR_FLAGS =
      POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSID;

  /** An upper bound on the size of the opaque structures of posix_spawn(3). */
  private static final int STRUCTURE_BYTES = 1024;

  private final Arena arena = Arena.ofAuto();
  private final MemorySegment errnoBuffer =
      arena.allocate(
          MemoryLayout.structLayout(Linker.Option.captureStateLayout().memberLayouts().getFirst()));

  private MemorySegment buffer = arena.allocate(1 << 16, Long.BYTES);

  private static MethodHandle downcallCapturingErrno(
      String name, FunctionDescriptor type, Linker.Option... options) {
    Linker.Option[] all = new Linker.Option[options.length + 1];
    System.arraycopy(options, 0, all, 1, options.length);
    all[0] = CAPTURE_ERRNO;
    return LINKER.downcallHandle(
        LINKER.defaultLookup().find(name).orElseThrow(() -> new IllegalStateException(name)),
        type,
        all);
  }

  public Arena arena() {
    return arena;
  }

  /** Returns a native buffer of at least {@code length} bytes, which the next call reuses. */
  public MemorySegment buffer(long length) {
    if (length > buffer.byteSize()) {
      buffer = arena.allocate(2 * length, Long.BYTES);
    }
    return buffer;
  }

  /** Makes a system call in this JVM. Returns its result or a negated errno. */
  long call(SystemCall call, long a, long b, long c, long d, long e, long f) {
    try {
      long result =
          (long) SYSCALL_HANDLE.invokeExact(errnoBuffer, (long) call.number(), a, b, c, d, e, f);
      return result == -1 ? -errnoBuffer.get(JAVA_INT, 0) : result;
    } catch (Throwable unexpected) {
      throw new IllegalStateException(unexpected);
    }
  }

  public long call(SystemCall call, long a, long b, long c) {
    return call(call, a, b, c, 0, 0, 0);
  }

  /** Makes a system call whose first argument is a path. Overwrites the {@link #buffer}. */
  public long call(SystemCall call, Path path, long b, long c) {
    byte[] name = (path + "\0").getBytes(StandardCharsets.UTF_8);
    return call(call, buffer(name.length).copyFrom(MemorySegment.ofArray(name)).address(), b, c);
  }

  /**
   * Starts a program with posix_spawn(3), with descriptor {@code input} as its standard input.
   *
   * @param command the executable's path, followed by its arguments
   * @return the host pid, or a negated errno
   */
  public int spawn(String[] command, String[] environment, int input) {
    try (Arena temporary = Arena.ofConfined()) {
      MemorySegment pid = temporary.allocate(JAVA_INT);
      MemorySegment actions = temporary.allocate(STRUCTURE_BYTES, Long.BYTES);
      MemorySegment attributes = temporary.allocate(STRUCTURE_BYTES, Long.BYTES);
      MemorySegment noSignals = temporary.allocate(STRUCTURE_BYTES, Long.BYTES);
      int failed = (int) SPAWN_FILE_ACTIONS_INIT.invokeExact(errnoBuffer, actions);
      failed |= (int) SPAWN_FILE_ACTIONS_ADDDUP2.invokeExact(errnoBuffer, actions, input, 0);
      failed |= (int) SPAWN_ATTR_INIT.invokeExact(errnoBuffer, attributes);
      failed |= (int) SPAWN_ATTR_SETFLAGS.invokeExact(errnoBuffer, attributes, SPAWN_ATTR_FLAGS);
      failed |= (int) SPAWN_ATTR_SETSIGMASK.invokeExact(errnoBuffer, attributes, noSignals);
      failed |=
          (int)
              SPAWN_ATTR_SETSIGDEFAULT.invokeExact(
                  errnoBuffer, attributes, temporary.allocate(128).fill((byte) -1));
      if (failed != 0) {
        return -failed;
      }
      int spawnError =
          (int)
              SPAWN.invokeExact(
                  errnoBuffer,
                  pid,
                  temporary.allocateFrom(command[0]),
                  actions,
                  attributes,
                  toStringArray(temporary, command),
                  toStringArray(temporary, environment));
      return spawnError == 0 ? pid.get(JAVA_INT, 0) : -spawnError;
    } catch (Throwable unexpected) {
      throw new IllegalStateException(unexpected);
    }
  }

  private static MemorySegment toStringArray(Arena temporary, String[] strings) {
    MemorySegment all = temporary.allocate(ADDRESS, strings.length + 1L);
    for (int i = 0; i < strings.length; i++) {
      all.setAtIndex(ADDRESS, i, temporary.allocateFrom(strings[i]));
    }
    return all;
  }
}

package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.F_GETFL;
import static dev.faultline.harness.linux.abi.Fcntl.PIDFD_THREAD;
import static dev.faultline.harness.linux.abi.Fcntl.SEEK_CUR;
import static dev.faultline.harness.linux.abi.Stat.SIZEOF_STAT;
import static dev.faultline.harness.linux.abi.Stat.ST_DEV;
import static dev.faultline.harness.linux.abi.Stat.ST_INO;
import static dev.faultline.harness.linux.abi.Stat.ST_MODE;
import static dev.faultline.harness.linux.abi.Stat.ST_SIZE;
import static dev.faultline.harness.linux.abi.Stat.S_IFMT;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.trace.CLibrary;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Errno;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Inspects the real file descriptors of a node's processes. It borrows each with pidfd_getfd(2),
 * which is much cheaper than lookups in {@code /proc} or an injected call. A borrowed descriptor is
 * closed at once, because it would keep the program's locks alive.
 */
public final class RealFds {

  /** The paths of a descriptor, which are valid while it refers to the same file. */
  private record Paths(long device, long inode, Path link, Path name, Path diskPath) {}

  private final CLibrary libc = new CLibrary();
  private final MemorySegment statBuffer = libc.arena().allocate(SIZEOF_STAT, Long.BYTES);
  private final Map<LinuxProcess, Long> pidfds = new HashMap<>();

  /** The key has the host pid in its upper half, and the descriptor in its lower half. */
  private final Map<Long, Paths> paths = new HashMap<>();

  /** Returns the state of a descriptor, or null if the kernel does not have it open. */
  public @Nullable FdInfo describe(LinuxProcess process, int fd) {
    long borrowed = borrow(process, fd);
    if (borrowed < 0) {
      return null;
    }
    libc.call(SystemCall.FSTAT, borrowed, statBuffer.address(), 0);
    int flags = (int) libc.call(SystemCall.FCNTL, borrowed, F_GETFL, 0);
    long position = Math.max(0, libc.call(SystemCall.LSEEK, borrowed, 0, SEEK_CUR));
    libc.call(SystemCall.CLOSE, borrowed, 0, 0);

    ByteBuffer stat = Structs.of(statBuffer.toArray(JAVA_BYTE));
    Paths file = cachedPaths(process, fd, stat.getLong(ST_DEV), stat.getLong(ST_INO));
    return new FdInfo(
        file.link,
        file.name,
        file.diskPath,
        file.inode,
        stat.getInt(ST_MODE) & S_IFMT,
        stat.getLong(ST_SIZE),
        position,
        flags);
  }

  private Paths cachedPaths(LinuxProcess process, int fd, long device, long inode) {
    long key = (long) process.hostPid() << Integer.SIZE | fd;
    Paths known = paths.get(key);
    if (known == null || known.device != device || known.inode != inode) {
      Path link = FdInfo.procPath(process, "fd/" + fd);
      Path name = linkTargetOrSelf(link);
      known = new Paths(device, inode, link, name, process.node().disk().layout().onHost(name));
      paths.put(key, known);
    }
    return known;
  }

  private static Path linkTargetOrSelf(Path link) {
    try {
      return Files.readSymbolicLink(link);
    } catch (IOException _) {
      return link; // The path is longer than PATH_MAX.
    }
  }

  /**
   * Makes a call that concerns only the open file description of {@code fd}, such as lseek(2).
   * Returns its result or a negated errno.
   */
  public long call(LinuxProcess process, SystemCall call, int fd, long second, long third) {
    long borrowed = borrow(process, fd);
    if (borrowed < 0) {
      return -Errno.EBADF;
    }
    long result = libc.call(call, borrowed, second, third);
    libc.call(SystemCall.CLOSE, borrowed, 0, 0);
    return result;
  }

  /**
   * Duplicates {@code fd} into this JVM. Returns the copy, which must be closed, or a negated
   * errno.
   */
  private long borrow(LinuxProcess process, int fd) {
    long pidfd = pidfds.computeIfAbsent(process, this::openPidfd);
    long borrowed = pidfd < 0 ? pidfd : libc.call(SystemCall.PIDFD_GETFD, pidfd, fd, 0);
    if (borrowed < 0 && borrowed != -Errno.EBADF) {
      process
          .node()
          .reportUnsupported(
              "access to the program's files (pidfd_getfd: " + Errno.name((int) borrowed) + ")");
    }
    return borrowed;
  }

  private long openPidfd(LinuxProcess process) {
    int id = process.liveHostId();
    return libc.call(SystemCall.PIDFD_OPEN, id, id == process.hostPid() ? 0 : PIDFD_THREAD, 0);
  }

  /** Must be called whenever a program may have created, renamed or removed a file. */
  void forgetNames() {
    paths.clear();
  }

  /** Must be called when a thread of {@code process} exits or executes a program. */
  void forget(LinuxProcess process) {
    Long pidfd = pidfds.remove(process);
    if (pidfd != null && pidfd >= 0) {
      libc.call(SystemCall.CLOSE, pidfd, 0, 0);
      forgetNames();
    }
  }
}

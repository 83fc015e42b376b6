package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.F_GETFL;
import static dev.faultline.harness.linux.abi.Fcntl.O_PATH;
import static dev.faultline.harness.linux.abi.Stat.S_IFREG;
import static dev.faultline.harness.linux.abi.SystemCall.FCNTL;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The state of a real file descriptor.
 *
 * @param link its entry in {@code /proc}, through which this JVM can reach the file
 * @param name the file's current path, as the program sees it
 * @param diskPath that path as the crash model knows it
 * @param type the S_IFMT bits of the file's mode
 * @param position the file offset
 * @param flags the access mode and status flags of open(2)
 */
public record FdInfo(
    Path link,
    Path name,
    Path diskPath,
    long inode,
    int type,
    long sizeBytes,
    long position,
    int flags) {

  /** Describes a descriptor of the calling process. Returns null if it is not open. */
  public static @Nullable FdInfo of(Call call, long fd) {
    return call.process().node().realFds().describe(call.process(), (int) fd);
  }

  /** Like {@link #of}, but returns null unless it is a regular file in the data directory. */
  public static @Nullable FdInfo ofDataFile(Call call, long fd) {
    FdInfo file = of(call, fd);
    return file != null
            && file.type == S_IFREG
            && call.process().node().disk().model().contains(file.diskPath)
        ? file
        : null;
  }

  /** Returns whether {@code fd} is a real descriptor that is open, and not just with O_PATH. */
  public static boolean isOpenForIo(Call call, long fd) {
    long flags = call.process().node().realFds().call(call.process(), FCNTL, (int) fd, F_GETFL, 0);
    return flags >= 0 && (flags & O_PATH) == 0;
  }

  /** Returns the host path {@code /proc/PID/name} of a process. */
  static Path procPath(LinuxProcess process, String name) {
    return Path.of("/proc", Integer.toString(process.liveHostId()), name);
  }

  /** Returns {@code /proc/PID/fd/FD}, through which this JVM can reach a program's open file. */
  public static Path procLink(Call call, long fd) {
    return procPath(call.process(), "fd").resolve(Integer.toString((int) fd));
  }

  public boolean hasFlag(int flag) {
    return (flags & flag) != 0;
  }
}

package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.F_GETSIG;
import static dev.faultline.harness.linux.abi.Fcntl.F_SETSIG;
import static dev.faultline.harness.linux.abi.Signal.SIGIO;
import static dev.faultline.harness.linux.abi.SystemCall.FCNTL;

import com.google.common.io.MoreFiles;
import dev.faultline.harness.crash.CrashModel;
import dev.faultline.harness.linux.fs.LinuxDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;

/**
 * Reports a failed write-back once to each open file description of the file, as Linux does since
 * 4.13. See fsync(2).
 *
 * <p>The simulator does not see a real descriptor being closed or inherited. It therefore keeps a
 * pending error in the kernel's open file description, by setting its F_SETSIG signal to SIGIO.
 * That is the default signal anyway.
 */
public final class WritebackErrors {

  /** Stands for the descriptor of a sync that has none, such as sync(2). */
  public static final int NO_FD = -1;

  private WritebackErrors() {}

  /** Finishes a sync that {@code process} made on {@code fd}. Returns false if it reports EIO. */
  public static boolean finishSync(LinuxProcess process, int fd, CrashModel.Sync sync)
      throws IOException {
    LinuxDisk disk = process.node().disk();
    if (!disk.finishSync(sync)) {
      recordFailure(process, fd, sync);
      return false;
    }
    return !(disk.hasReturnedError() && takeError(process, fd));
  }

  /** Leaves an error for the other descriptions of the files that a failed sync covered. */
  static void recordFailure(LinuxProcess caller, int fd, CrashModel.Sync sync) throws IOException {
    Set<Long> inodes = sync.inodes();
    for (LinuxProcess process : caller.node().processes()) {
      if (!process.hasExited() && !inodes.isEmpty()) {
        setPendingErrorOnOpenFiles(process, inodes);
      }
    }
    takeError(caller, fd);
  }

  private static void setPendingErrorOnOpenFiles(LinuxProcess process, Set<Long> inodes)
      throws IOException {
    LinuxNode node = process.node();
    for (Path link : MoreFiles.listFiles(FdInfo.procPath(process, "fd"))) {
      int fd = Integer.parseInt(String.valueOf(link.getFileName()));
      FdInfo file = node.realFds().describe(process, fd);
      if (file != null
          && inodes.contains(file.inode())
          && node.disk().model().contains(file.diskPath())) {
        node.realFds().call(process, FCNTL, fd, F_SETSIG, SIGIO);
      }
    }
  }

  /** Clears the pending write-back error of {@code fd}, and returns whether it had one. */
  private static boolean takeError(LinuxProcess process, int fd) {
    RealFds files = process.node().realFds();
    return files.call(process, FCNTL, fd, F_GETSIG, 0) == SIGIO
        && files.call(process, FCNTL, fd, F_SETSIG, 0) == 0;
  }
}

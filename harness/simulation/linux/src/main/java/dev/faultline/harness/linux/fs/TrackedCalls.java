package dev.faultline.harness.linux.fs;

import static dev.faultline.harness.linux.abi.SystemCall.COPY_FILE_RANGE;
import static dev.faultline.harness.linux.abi.SystemCall.CREAT;
import static dev.faultline.harness.linux.abi.SystemCall.FALLOCATE;
import static dev.faultline.harness.linux.abi.SystemCall.FTRUNCATE;
import static dev.faultline.harness.linux.abi.SystemCall.LINK;
import static dev.faultline.harness.linux.abi.SystemCall.LINKAT;
import static dev.faultline.harness.linux.abi.SystemCall.MKDIR;
import static dev.faultline.harness.linux.abi.SystemCall.MKDIRAT;
import static dev.faultline.harness.linux.abi.SystemCall.MKNOD;
import static dev.faultline.harness.linux.abi.SystemCall.MKNODAT;
import static dev.faultline.harness.linux.abi.SystemCall.MMAP;
import static dev.faultline.harness.linux.abi.SystemCall.OPEN;
import static dev.faultline.harness.linux.abi.SystemCall.OPENAT;
import static dev.faultline.harness.linux.abi.SystemCall.PWRITE64;
import static dev.faultline.harness.linux.abi.SystemCall.PWRITEV;
import static dev.faultline.harness.linux.abi.SystemCall.PWRITEV2;
import static dev.faultline.harness.linux.abi.SystemCall.RENAME;
import static dev.faultline.harness.linux.abi.SystemCall.RENAMEAT;
import static dev.faultline.harness.linux.abi.SystemCall.RENAMEAT2;
import static dev.faultline.harness.linux.abi.SystemCall.RMDIR;
import static dev.faultline.harness.linux.abi.SystemCall.SYMLINK;
import static dev.faultline.harness.linux.abi.SystemCall.SYMLINKAT;
import static dev.faultline.harness.linux.abi.SystemCall.TRUNCATE;
import static dev.faultline.harness.linux.abi.SystemCall.UNLINK;
import static dev.faultline.harness.linux.abi.SystemCall.UNLINKAT;
import static dev.faultline.harness.linux.abi.SystemCall.WRITE;
import static dev.faultline.harness.linux.abi.SystemCall.WRITEV;

import dev.faultline.harness.linux.abi.SystemCall;
import java.util.EnumSet;
import java.util.Set;

/**
 * The system calls that must stop for the tracer, so that a disk can undo them after a power loss.
 */
public final class TrackedCalls {

  /** The calls that change file contents. They are recorded if {@link LinuxDisk#tracksWrites}. */
  public static final Set<SystemCall> WRITES =
      EnumSet.of(
          WRITE,
          WRITEV,
          PWRITE64,
          PWRITEV,
          PWRITEV2,
          TRUNCATE,
          FTRUNCATE,
          FALLOCATE,
          COPY_FILE_RANGE,
          MMAP);

  /** The calls that change directories. They are recorded if {@link LinuxDisk#tracksWrites}. */
  public static final Set<SystemCall> DIRECTORY_CHANGES =
      EnumSet.of(
          OPEN, OPENAT, CREAT, RENAME, RENAMEAT, RENAMEAT2, UNLINK, UNLINKAT, RMDIR, MKDIR, MKDIRAT,
          LINK, LINKAT, SYMLINK, SYMLINKAT, MKNOD, MKNODAT);

  private TrackedCalls() {}
}

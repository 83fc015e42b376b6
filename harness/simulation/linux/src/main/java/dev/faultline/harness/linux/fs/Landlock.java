package dev.faultline.harness.linux.fs;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Fcntl.O_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.O_PATH;
import static dev.faultline.harness.linux.abi.LandlockAbi.LANDLOCK_ACCESS_FS_IOCTL_DEV;
import static dev.faultline.harness.linux.abi.LandlockAbi.LANDLOCK_ACCESS_FS_REMOVE_DIR;
import static dev.faultline.harness.linux.abi.LandlockAbi.LANDLOCK_ACCESS_FS_TRUNCATE;
import static dev.faultline.harness.linux.abi.LandlockAbi.LANDLOCK_ACCESS_FS_WRITE_FILE;
import static dev.faultline.harness.linux.abi.LandlockAbi.LANDLOCK_CREATE_RULESET_VERSION;
import static dev.faultline.harness.linux.abi.LandlockAbi.LANDLOCK_RULE_PATH_BENEATH;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.linux.trace.CLibrary;
import dev.faultline.harness.linux.trace.InjectedCalls;
import dev.faultline.harness.linux.trace.Structs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** Limits where a process and its descendants may write. Reads stay allowed. See landlock(7). */
final class Landlock {

  /** The consecutive bits REMOVE_DIR, REMOVE_FILE, MAKE_CHAR to MAKE_SYM, and REFER. */
  private static final long DIRECTORY_ACCESS =
      LANDLOCK_ACCESS_FS_TRUNCATE - LANDLOCK_ACCESS_FS_REMOVE_DIR;

  /** The first ABI version that restricts truncate(2), from Linux 6.2. */
  private static final int MIN_ABI = 3;

  private static final int IOCTL_DEV_ABI = 5;

  private static final long KERNEL_ABI_VERSION =
      new CLibrary().call(LANDLOCK_CREATE_RULESET, 0, 0, LANDLOCK_CREATE_RULESET_VERSION);

  private Landlock() {}

  static boolean isAvailable() {
    return KERNEL_ABI_VERSION >= MIN_ABI;
  }

  /**
   * Restricts a process that has set PR_SET_NO_NEW_PRIVS.
   *
   * @param files single files that stay writable
   */
  static void restrict(InjectedCalls calls, FileSystemView view, List<Path> files)
      throws IOException {
    if (!isAvailable()) {
      throw new IOException("Landlock is disabled, or the kernel is older than Linux 6.2");
    }
    long fileAccess =
        LANDLOCK_ACCESS_FS_WRITE_FILE
            | LANDLOCK_ACCESS_FS_TRUNCATE
            | (KERNEL_ABI_VERSION >= IOCTL_DEV_ABI ? LANDLOCK_ACCESS_FS_IOCTL_DEV : 0);
    long allAccess = fileAccess | DIRECTORY_ACCESS;
    long attributes = calls.copyStruct(Structs.allocate(Long.BYTES).putLong(allAccess));
    long rulesetFd = calls.callOrThrow("", LANDLOCK_CREATE_RULESET, attributes, Long.BYTES, 0);
    addPathRules(calls, view, rulesetFd, view.writable(), allAccess);
    addPathRules(calls, view, rulesetFd, view.directories().mounts().values(), allAccess);
    addPathRules(calls, view, rulesetFd, files, fileAccess);
    addPathRules(calls, view, rulesetFd, FileSystemView.DEVICES, fileAccess);
    calls.callOrThrow("", LANDLOCK_RESTRICT_SELF, rulesetFd, 0);
  }

  private static void addPathRules(
      InjectedCalls calls, FileSystemView view, long rulesetFd, Iterable<Path> paths, long access)
      throws IOException {
    for (Path path : paths) {
      long fd =
          calls.callOrThrow(
              path,
              OPENAT,
              AT_FDCWD,
              calls.copyString(view.forKernel(path)),
              O_PATH | O_CLOEXEC,
              0);
      ByteBuffer rule =
          Structs.allocate(Long.BYTES + Integer.BYTES).putLong(access).putInt((int) fd);
      calls.callOrThrow(
          path,
          LANDLOCK_ADD_RULE,
          rulesetFd,
          LANDLOCK_RULE_PATH_BENEATH,
          calls.copyStruct(rule),
          0);
    }
  }
}

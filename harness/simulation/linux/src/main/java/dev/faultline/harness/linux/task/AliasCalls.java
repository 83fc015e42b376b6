package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.SystemCall.READLINK;
import static dev.faultline.harness.linux.abi.SystemCall.READLINKAT;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.harness.linux.fs.DirectoryAliases;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.simulation.kernel.Errno;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;

/** Keeps getcwd(2) and readlink(2) from revealing what {@link DirectoryAliases} stand for. */
final class AliasCalls {
  private AliasCalls() {}

  /** Completes a call whose result concerns an alias. Returns false for any other call. */
  static boolean intercept(LinuxThread thread) {
    DirectoryAliases aliases = thread.process().node().view().aliases();
    try {
      return !aliases.isEmpty()
          && switch (thread.syscall()) {
            case GETCWD -> getcwd(thread, aliases);
            case READLINK -> readlink(thread, AT_FDCWD, 0, aliases);
            case READLINKAT -> readlink(thread, (int) thread.argument(0), 1, aliases);
            default -> false;
          };
    } catch (IOException | BadAddressException | InvalidPathException _) {
      return false; // The kernel reports the error.
    }
  }

  private static boolean getcwd(LinuxThread thread, DirectoryAliases aliases)
      throws IOException, BadAddressException {
    Path alias = aliases.aliasOf(Files.readSymbolicLink(FdInfo.procPath(thread.process(), "cwd")));
    if (alias == null) {
      return false;
    }
    byte[] bytes = (alias + "\0").getBytes(UTF_8);
    if (Long.compareUnsigned(bytes.length, thread.argument(1)) > 0) {
      thread.complete(-Errno.ERANGE);
    } else {
      thread.write(thread.argument(0), bytes);
      thread.complete(bytes.length);
    }
    return true;
  }

  private static boolean readlink(
      LinuxThread thread, int dirfd, int pathIndex, DirectoryAliases aliases)
      throws IOException, BadAddressException {
    String text = thread.readString(thread.argument(pathIndex));
    ProcPath proc = ProcPath.of(thread, dirfd, text);
    Path result;
    if (proc != null) {
      result = aliases.aliasOf(Files.readSymbolicLink(Path.of(proc.hostPath())));
    } else {
      Path path = PathArgument.absolute(thread, dirfd, text);
      Path target = path == null ? null : aliases.targetOf(path.normalize());
      if (target != null && !Files.isSymbolicLink(target)) {
        thread.complete(-Errno.EINVAL);
        return true;
      }
      result = target == null ? null : Files.readSymbolicLink(target);
    }
    int capacity = (int) thread.argument(pathIndex + 2);
    if (result == null || capacity <= 0) {
      return false;
    }
    byte[] bytes = result.toString().getBytes(UTF_8);
    int length = Math.min(bytes.length, capacity);
    thread.write(thread.argument(pathIndex + 1), Arrays.copyOf(bytes, length));
    thread.complete(length);
    return true;
  }
}

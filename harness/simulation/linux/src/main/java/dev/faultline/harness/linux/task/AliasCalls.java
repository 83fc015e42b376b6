package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.SystemCall.READLINK;
import static dev.faultline.harness.linux.abi.SystemCall.READLINKAT;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.simulation.kernel.Errno;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Keeps getcwd(2) and readlink(2) from revealing where the files of a node are on the host. */
final class AliasCalls {
  private AliasCalls() {}

  /** Completes a call whose result concerns an alias. Returns false for any other call. */
  static boolean intercept(LinuxThread thread) {
    FileSystemView view = thread.process().node().view();
    try {
      return view.container() == null
          && switch (thread.syscall()) {
            case GETCWD -> getcwd(thread, view);
            case READLINK -> readlink(thread, AT_FDCWD, 0, view);
            case READLINKAT -> readlink(thread, (int) thread.argument(0), 1, view);
            default -> false;
          };
    } catch (IOException | BadAddressException | InvalidPathException _) {
      return false; // The kernel reports the error.
    }
  }

  private static boolean getcwd(LinuxThread thread, FileSystemView view)
      throws IOException, BadAddressException {
    Path alias = translatedTarget(FdInfo.procPath(thread.process(), "cwd"), view);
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

  /** Returns the visible target of a link in {@code /proc}, or null if the kernel's is right. */
  private static @Nullable Path translatedTarget(Path link, FileSystemView view)
      throws IOException {
    Path target = Files.readSymbolicLink(link);
    Path visible = view.visibleTarget(target);
    return visible.equals(target) ? null : visible;
  }

  private static boolean readlink(LinuxThread thread, int dirfd, int pathIndex, FileSystemView view)
      throws IOException, BadAddressException {
    String text = thread.readString(thread.argument(pathIndex));
    ProcPath proc = ProcPath.of(thread, dirfd, text);
    Path result;
    if (proc != null) {
      result = translatedTarget(Path.of(proc.hostPath()), view);
    } else {
      Path path = PathArgument.absolute(thread, dirfd, text);
      Path target = path == null ? null : view.aliases().targetOf(path.normalize());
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

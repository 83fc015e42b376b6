package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Stat.MAXSYMLINKS;

import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.trace.BadAddressException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the paths that lead to emulated files: {@code /dev/stdin}, {@code /dev/fd/N} and {@code
 * /proc/PID/fd/N}. The kernel would find a placeholder there, or nothing. See proc_pid_fd(5).
 */
public final class FdLinks {

  private static final List<String> STANDARD_STREAMS =
      List.of("/dev/stdin", "/dev/stdout", "/dev/stderr");
  private static final Pattern FD_SUBPATH = Pattern.compile("/fd/(\\d{1,9})");

  private FdLinks() {}

  /** Returns whether a call follows a symbolic link in the last component of its path. */
  public static boolean followsLink(Call call) throws BadAddressException {
    return PathArgument.of(call.syscall())
        .getFirst()
        .followsSymlink(call, call.syscall(), call.arguments());
  }

  /** Returns the emulated file whose link a call names, or null. */
  public static @Nullable OpenDescriptor find(Call call) throws BadAddressException {
    PathArgument argument = PathArgument.of(call.syscall()).getFirst();
    long[] arguments = call.arguments();
    String path = argument.readPath(call, arguments);
    int dirfd = argument.dirfd(arguments);
    // Servers link their log files to /dev/stdout, which matters only if that is emulated.
    boolean readsLinks =
        call.process().fds().lowFdLimit() > 0 && PathArgument.writes(call) && followsLink(call);
    for (int links = 0; path != null && !path.isEmpty() && links < MAXSYMLINKS; links++) {
      OpenDescriptor file = emulatedFileAtPath(call, dirfd, path);
      if (file != null || !readsLinks) {
        return file;
      }
      path = linkTarget(call, dirfd, path);
    }
    return null;
  }

  private static @Nullable OpenDescriptor emulatedFileAtPath(Call call, int dirfd, String path)
      throws BadAddressException {
    if (STANDARD_STREAMS.contains(path)) {
      return followsLink(call) ? OpenDescriptor.find(call, STANDARD_STREAMS.indexOf(path)) : null;
    }
    if (!Character.isDigit(path.charAt(path.length() - 1))) {
      return null;
    }
    ProcPath proc =
        ProcPath.of(
            call,
            dirfd,
            path.startsWith("/dev/fd/") ? "/proc/self" + path.substring("/dev".length()) : path);
    if (proc == null || proc.process() == null) {
      return null;
    }
    Matcher entry = FD_SUBPATH.matcher(proc.subpath());
    return entry.matches()
            && proc.process().fds().get(Integer.parseInt(entry.group(1)))
                instanceof OpenDescriptor file
        ? file
        : null;
  }

  private static @Nullable String linkTarget(Call call, int dirfd, String path) {
    FileSystemView.Lookup link = PathArgument.resolve(call, dirfd, path, /* follow= */ false);
    if (link == null) {
      return null;
    }
    Path host = call.process().node().view().onHost(link.path());
    try {
      return Files.isSymbolicLink(host)
          ? link.path().resolveSibling(Files.readSymbolicLink(host)).normalize().toString()
          : null;
    } catch (IOException _) {
      return null; // The kernel reports the error.
    }
  }
}

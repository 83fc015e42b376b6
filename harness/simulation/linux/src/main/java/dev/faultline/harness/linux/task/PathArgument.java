package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Fcntl.AT_SYMLINK_FOLLOW;
import static dev.faultline.harness.linux.abi.Fcntl.AT_SYMLINK_NOFOLLOW;
import static dev.faultline.harness.linux.abi.Fcntl.O_CREAT;
import static dev.faultline.harness.linux.abi.Fcntl.O_EXCL;
import static dev.faultline.harness.linux.abi.Fcntl.O_NOFOLLOW;
import static dev.faultline.harness.linux.abi.Fcntl.O_RDWR;
import static dev.faultline.harness.linux.abi.Fcntl.O_TRUNC;
import static dev.faultline.harness.linux.abi.Fcntl.O_WRONLY;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.linux.abi.SystemCall.LLISTXATTR;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Describes which arguments of a system call name a file. See openat(2) for directory descriptors.
 *
 * @param dirfdIndex the argument that holds a file descriptor, or {@link #NONE} for AT_FDCWD
 * @param pathIndex the argument that holds the path, or {@link #NONE} if the descriptor is the file
 */
public record PathArgument(int dirfdIndex, int pathIndex) {

  static final int NONE = -1;

  /** The calls that only read. Whether an open(2) writes depends on its flags. */
  private static final Set<SystemCall> READ_ONLY_CALLS =
      EnumSet.of(
          STAT,
          LSTAT,
          NEWFSTATAT,
          STATX,
          ACCESS,
          FACCESSAT,
          FACCESSAT2,
          READLINK,
          READLINKAT,
          CHDIR,
          GETXATTR,
          LGETXATTR,
          LISTXATTR,
          LLISTXATTR,
          EXECVE,
          EXECVEAT);

  private static final Map<SystemCall, List<PathArgument>> PATH_ARGUMENTS_BY_CALL = buildTable();

  private static Map<SystemCall, List<PathArgument>> buildTable() {
    Map<SystemCall, List<PathArgument>> table = new EnumMap<>(SystemCall.class);
    PathArgument first = new PathArgument(NONE, 0);
    PathArgument second = new PathArgument(NONE, 1);
    PathArgument dirfdAndPath = new PathArgument(0, 1);
    EnumSet.of(
            OPEN,
            CREAT,
            STAT,
            LSTAT,
            ACCESS,
            READLINK,
            CHDIR,
            EXECVE,
            TRUNCATE,
            MKDIR,
            RMDIR,
            MKNOD,
            UNLINK,
            CHMOD,
            CHOWN,
            LCHOWN,
            UTIME,
            UTIMES,
            GETXATTR,
            LGETXATTR,
            LISTXATTR,
            LLISTXATTR,
            SETXATTR,
            LSETXATTR,
            REMOVEXATTR,
            LREMOVEXATTR)
        .forEach(call -> table.put(call, List.of(first)));
    EnumSet.of(
            OPENAT,
            OPENAT2,
            NEWFSTATAT,
            STATX,
            FACCESSAT,
            FACCESSAT2,
            READLINKAT,
            EXECVEAT,
            MKDIRAT,
            MKNODAT,
            UNLINKAT,
            FCHMODAT,
            FCHMODAT2,
            FCHOWNAT,
            FUTIMESAT,
            UTIMENSAT)
        .forEach(call -> table.put(call, List.of(dirfdAndPath)));
    EnumSet.of(FCHMOD, FCHOWN, FSETXATTR, FREMOVEXATTR)
        .forEach(call -> table.put(call, List.of(new PathArgument(0, NONE))));
    EnumSet.of(RENAME, LINK).forEach(call -> table.put(call, List.of(first, second)));
    EnumSet.of(RENAMEAT, RENAMEAT2, LINKAT)
        .forEach(call -> table.put(call, List.of(dirfdAndPath, new PathArgument(2, 3))));
    table.put(SYMLINK, List.of(second));
    table.put(SYMLINKAT, List.of(new PathArgument(1, 2)));
    return table;
  }

  /** Returns the files that a call names. A rename or a link names two, the source first. */
  public static List<PathArgument> of(SystemCall call) {
    return PATH_ARGUMENTS_BY_CALL.getOrDefault(call, List.of());
  }

  /** Returns whether a call names a file and, for some arguments, changes it. */
  static boolean mayWrite(SystemCall call) {
    return PATH_ARGUMENTS_BY_CALL.containsKey(call) && !READ_ONLY_CALLS.contains(call);
  }

  /** Returns whether the call that a thread is stopped at would change a file that it names. */
  static boolean writes(Call call) throws BadAddressException {
    return switch (call.syscall()) {
      case OPEN, OPENAT, OPENAT2 ->
          (openFlags(call, call.syscall(), call.arguments())
                  & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC))
              != 0;
      default -> mayWrite(call.syscall());
    };
  }

  static long openFlags(Call thread, SystemCall call, long[] arguments) throws BadAddressException {
    return call == OPENAT2
        ? Structs.readLong(thread, arguments[2]) // The first member of struct open_how.
        : arguments[call == OPEN ? 1 : 2];
  }

  /** Returns whether a call follows a symbolic link in the last component. See symlink(7). */
  boolean followsSymlink(Call thread, SystemCall call, long[] arguments)
      throws BadAddressException {
    return switch (call) {
      case OPEN, OPENAT, OPENAT2 -> {
        long flags = openFlags(thread, call, arguments);
        yield (flags & O_NOFOLLOW) == 0 && (flags & (O_CREAT | O_EXCL)) != (O_CREAT | O_EXCL);
      }
      case STATX -> (arguments[2] & AT_SYMLINK_NOFOLLOW) == 0;
      case NEWFSTATAT, FACCESSAT2, FCHMODAT2, UTIMENSAT ->
          (arguments[3] & AT_SYMLINK_NOFOLLOW) == 0;
      case FCHOWNAT, EXECVEAT -> (arguments[4] & AT_SYMLINK_NOFOLLOW) == 0;
      case LINKAT -> pathIndex == 1 && (arguments[4] & AT_SYMLINK_FOLLOW) != 0;
      case LSTAT, READLINK, READLINKAT, LCHOWN, LGETXATTR, LLISTXATTR, LSETXATTR, LREMOVEXATTR ->
          false;
      case MKDIR, MKDIRAT, MKNOD, MKNODAT, SYMLINK, SYMLINKAT, LINK -> false;
      case UNLINK, UNLINKAT, RMDIR, RENAME, RENAMEAT, RENAMEAT2 -> false;
      default -> true;
    };
  }

  /**
   * Returns the absolute form of a path, without resolving links. An empty one stands for {@code
   * dirfd}.
   *
   * @param bytes the path, as {@link Call#readString} returns it
   * @return null if the descriptor is invalid, or Java cannot represent the path
   */
  public static @Nullable Path absolute(Call call, int dirfd, String bytes) {
    try {
      Path path = Path.of(new String(bytes.getBytes(ISO_8859_1), UTF_8));
      if (!path.isAbsolute()) {
        path =
            (dirfd == AT_FDCWD
                    ? Files.readSymbolicLink(FdInfo.procPath(call.process(), "cwd"))
                    : Path.of(ProcPath.directory(call, dirfd)))
                .resolve(path);
      }
      return path.isAbsolute() ? call.process().node().view().scratch().toVisible(path) : null;
    } catch (IOException | InvalidPathException _) {
      return null;
    }
  }

  int dirfd(long[] arguments) {
    return dirfdIndex == NONE ? AT_FDCWD : (int) arguments[dirfdIndex];
  }

  /** Returns the path as the program wrote it. It is empty if the descriptor is the file. */
  String readPath(Call thread, long[] arguments) throws BadAddressException {
    return pathIndex == NONE || arguments[pathIndex] == 0
        ? ""
        : new String(thread.readString(arguments[pathIndex]).getBytes(ISO_8859_1), UTF_8);
  }

  /**
   * Resolves this argument in the node's view of the file system.
   *
   * @return null if the descriptor is invalid, or Java cannot represent the path
   */
  public FileSystemView.@Nullable Lookup resolve(Call thread, SystemCall call, long[] arguments)
      throws BadAddressException {
    return resolve(
        thread,
        dirfd(arguments),
        readPath(thread, arguments),
        followsSymlink(thread, call, arguments));
  }

  /** Like the other method, for a path that is relative to {@code dirfd} unless it is absolute. */
  public static FileSystemView.@Nullable Lookup resolve(
      Call thread, int dirfd, String text, boolean follow) {
    LinuxProcess process = thread.process();
    try {
      Path path = Path.of(text);
      if (!path.isAbsolute()) {
        Path link =
            dirfd == AT_FDCWD ? FdInfo.procPath(process, "cwd") : FdInfo.procLink(thread, dirfd);
        path = Files.readSymbolicLink(link).resolve(path);
      }
      return path.isAbsolute()
          ? process.node().view().resolve(process.hostPid(), path, follow)
          : null;
    } catch (IOException | InvalidPathException _) {
      return null;
    }
  }
}

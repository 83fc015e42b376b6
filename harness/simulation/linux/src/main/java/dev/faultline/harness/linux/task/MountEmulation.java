package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Fcntl.O_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.O_NOFOLLOW;
import static dev.faultline.harness.linux.abi.Fcntl.O_PATH;
import static dev.faultline.harness.linux.abi.Ptrace.RDI;
import static dev.faultline.harness.linux.abi.Ptrace.RSI;
import static dev.faultline.harness.linux.abi.Stat.PATH_MAX;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.linux.abi.SystemCall.FREMOVEXATTR;
import static dev.faultline.harness.linux.abi.SystemCall.FSETXATTR;
import static dev.faultline.harness.linux.abi.SystemCall.LREMOVEXATTR;
import static dev.faultline.harness.linux.abi.SystemCall.LSETXATTR;
import static dev.faultline.harness.linux.abi.SystemCall.REMOVEXATTR;
import static dev.faultline.harness.linux.abi.SystemCall.SETXATTR;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.Confinement;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.fs.FileSystemView.Lookup;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.SharedPage;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.programs.ScratchPaths;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Gives a node under {@link Confinement#LANDLOCK} the behavior that mounts would give it. Paths in
 * private directories are rewritten to the directories that back them. If a rewrite is missed, the
 * call reaches the host's directory, where Landlock refuses any write.
 */
final class MountEmulation {

  /** The calls that change metadata, which Landlock does not restrict. See landlock(7), CAVEATS. */
  private static final Set<SystemCall> METADATA_CALLS =
      EnumSet.of(
          CHMOD,
          FCHMOD,
          FCHMODAT,
          CHOWN,
          LCHOWN,
          FCHOWN,
          FCHOWNAT,
          UTIME,
          UTIMES,
          FUTIMESAT,
          UTIMENSAT,
          SETXATTR,
          LSETXATTR,
          FSETXATTR,
          REMOVEXATTR,
          LREMOVEXATTR,
          FREMOVEXATTR);

  private MountEmulation() {}

  /** Has the kernel make a call that names files. Returns its result or a negated errno. */
  static long call(LinuxThread thread, SystemCall call, long[] originalArguments) {
    long[] arguments = Arrays.copyOf(originalArguments, 6);
    try {
      Set<@Nullable Path> roots = redirect(thread, call, arguments);
      if (roots.size() > 1) {
        return -Errno.EXDEV; // A rename or a link between two mounts.
      }
      long error = METADATA_CALLS.contains(call) ? checkWritable(thread, call, arguments) : 0;
      long result = error < 0 ? error : thread.injectDirectly(call, arguments);
      boolean isDeniedByLandlock =
          result == -Errno.EACCES && PathArgument.mayWrite(call) && roots.contains(null);
      return isDeniedByLandlock ? -Errno.EROFS : result;
    } catch (BadAddressException _) {
      return -Errno.EFAULT;
    }
  }

  /**
   * Rewrites the path of the execve(2) that a thread is stopped at. The register cannot be restored
   * afterwards, so this first checks that the file is executable.
   *
   * @return {@link SyscallHandler#PASS_THROUGH} if the thread can go ahead, otherwise a negated
   *     errno
   */
  static long redirectExec(LinuxThread thread) throws BadAddressException {
    long[] arguments = thread.arguments();
    int index = PathArgument.of(thread.syscall()).getFirst().pathIndex();
    long originalPathAddress = arguments[index];
    String text = new PathArgument(PathArgument.NONE, index).readPath(thread, arguments);
    redirect(thread, thread.syscall(), arguments);
    if (arguments[index] != originalPathAddress) {
      Path file = Path.of(new PathArgument(PathArgument.NONE, index).readPath(thread, arguments));
      if (!Files.isExecutable(file)) {
        return Files.exists(file) ? -Errno.EACCES : -Errno.ENOENT;
      }
      if (index == 0 && leadsTo(FdInfo.procPath(thread.process(), "cwd").resolve(text), file)) {
        return SyscallHandler.PASS_THROUGH; // A script must see the name by which it was started.
      }
      ScratchPaths scratch = thread.process().node().view().scratch();
      if (text.startsWith(scratch.visible() + "/")) { // It must see its alias, not the target.
        String alias = scratch.host() + text.substring(scratch.visible().toString().length());
        thread.write(arguments[index], (alias + "\0").getBytes(StandardCharsets.UTF_8));
      }
      thread.tracee.set(index == 0 ? RDI : RSI, arguments[index]);
      thread.tracee.writeRegisters();
    }
    return SyscallHandler.PASS_THROUGH;
  }

  private static boolean leadsTo(Path path, Path file) {
    try {
      return Files.isSameFile(path, file);
    } catch (IOException _) {
      return false;
    }
  }

  /** Rewrites {@code arguments}. Returns the writable directory of each path, null if read-only. */
  private static Set<@Nullable Path> redirect(LinuxThread thread, SystemCall call, long[] arguments)
      throws BadAddressException {
    FileSystemView view = thread.process().node().view();
    Set<@Nullable Path> roots = new LinkedHashSet<>();
    // Other users of this scratch memory start at its beginning and take at most 16 KiB.
    long address = thread.scratch(SharedPage.SCRATCH_BYTES) + SharedPage.SCRATCH_BYTES;
    for (PathArgument argument : PathArgument.of(call)) {
      String text = argument.readPath(thread, arguments);
      Lookup lookup =
          text.isEmpty()
              ? null
              : PathArgument.resolve(
                  thread,
                  argument.dirfd(arguments),
                  text,
                  argument.followsSymlink(thread, call, arguments));
      if (lookup == null) {
        continue;
      }
      roots.add(view.writableRoot(lookup.path()));
      if (lookup.crossesPrivate()) {
        String host = view.onHost(lookup.path()) + (text.endsWith("/") ? "/\0" : "\0");
        byte[] bytes = host.getBytes(StandardCharsets.UTF_8);
        address -= PATH_MAX;
        // A path that is too long loses its terminator, and the kernel returns ENAMETOOLONG.
        thread.write(address, Arrays.copyOf(bytes, Math.min(bytes.length, PATH_MAX)));
        arguments[argument.pathIndex()] = address;
      }
    }
    return roots;
  }

  /**
   * Returns 0 if a call's file is in a writable directory, otherwise a negated errno. The kernel
   * resolves the path, and no other thread of any node runs between this check and the call.
   */
  private static long checkWritable(LinuxThread thread, SystemCall call, long[] arguments)
      throws BadAddressException {
    PathArgument argument = PathArgument.of(call).getFirst();
    int dirfd = argument.dirfd(arguments);
    if (argument.readPath(thread, arguments).isEmpty()) {
      Path link =
          dirfd == AT_FDCWD
              ? FdInfo.procPath(thread.process(), "cwd")
              : FdInfo.procLink(thread, dirfd);
      return checkLink(thread, link);
    }
    int flags =
        O_PATH | O_CLOEXEC | (argument.followsSymlink(thread, call, arguments) ? 0 : O_NOFOLLOW);
    long fd = thread.injectDirectly(OPENAT, dirfd, arguments[argument.pathIndex()], flags, 0);
    if (fd < 0) {
      return fd;
    }
    long result = checkLink(thread, FdInfo.procLink(thread, fd));
    thread.injectDirectly(CLOSE, fd);
    return result;
  }

  /** Checks the host file that a link in {@code /proc} points to. */
  private static long checkLink(LinuxThread thread, Path link) {
    try {
      Path file = Files.readSymbolicLink(link);
      FileSystemView view = thread.process().node().view();
      boolean isWritable = view.onHost(file).equals(file) && view.writableRoot(file) != null;
      boolean isMemfd = file.toString().startsWith("/memfd:") && !Files.exists(file);
      return isWritable || isMemfd ? 0 : -Errno.EROFS;
    } catch (IOException _) {
      return -Errno.EBADF;
    }
  }
}

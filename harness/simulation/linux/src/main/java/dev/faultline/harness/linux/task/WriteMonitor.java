package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.AT_REMOVEDIR;
import static dev.faultline.harness.linux.abi.Stat.S_IFIFO;
import static dev.faultline.harness.linux.abi.Stat.S_IFMT;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.Confinement;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.fs.FileSystemView.Lookup;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.SharedPage;
import dev.faultline.harness.simulation.kernel.Errno;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Watches the results of a node's calls that change files, and logs those that its {@link
 * Confinement} refused. Watching takes no virtual time and draws no random numbers, so it has no
 * effect on the schedule.
 */
public final class WriteMonitor {

  /** How many different refusals are logged between a node's start and its exit. */
  public static final int MAX_LOGGED = 20;

  /** The errors of a refused write. A call that the simulator lacks returns ENOSYS. */
  private static final List<Integer> ERRORS =
      List.of(Errno.EROFS, Errno.EACCES, Errno.EPERM, Errno.EXDEV, Errno.EBUSY, Errno.ENOSYS);

  private final FileSystemView view;
  private final Refusals refusals;
  private final Consumer<String> log;
  private final Set<String> loggedRefusals = new LinkedHashSet<>();

  /**
   * Whether a removal of the data directory was reported as successful, so that recreating it must
   * succeed too.
   */
  private boolean isDataRemoved;

  WriteMonitor(FileSystemView view, Refusals refusals, Consumer<String> log) {
    this.view = view;
    this.refusals = refusals;
    this.log = log;
  }

  /**
   * Runs the call that a thread is about to enter the kernel with, if its result has to be seen.
   * Otherwise the kernel runs it when the thread is resumed.
   */
  void run(LinuxThread thread) {
    long result;
    try {
      result = execute(thread);
    } catch (BadAddressException _) {
      result = -Errno.EFAULT;
    }
    if (result == SyscallHandler.PASS_THROUGH) {
      thread.endCall();
    } else {
      thread.complete(result);
    }
  }

  /**
   * Runs or refuses a call and returns its result, or returns {@code PASS_THROUGH} to leave it to
   * the kernel.
   */
  private long execute(LinuxThread thread) throws BadAddressException {
    SystemCall call = thread.syscall();
    boolean isEmulated = view.confinement() == Confinement.LANDLOCK;
    if (isEmulated && (call == EXECVE || call == EXECVEAT)) {
      return MountEmulation.redirectExec(thread);
    }
    boolean writes = PathArgument.writes(thread);
    if (!isEmulated && !writes) {
      return SyscallHandler.PASS_THROUGH;
    }
    long[] arguments = thread.arguments();
    Lookup file = writes ? PathArgument.of(call).getFirst().resolve(thread, call, arguments) : null;
    if (file != null) {
      view.beforeChange(file);
    }
    return observe(thread, needsRefusal(file) ? -Errno.EROFS : thread.inject(call, arguments));
  }

  /**
   * Returns whether a file is read-only for the node although the kernel may allow the write. That
   * is true of the shared page, which each exec has to map, and of a FIFO on a read-only mount.
   */
  private boolean needsRefusal(@Nullable Lookup file) {
    if (file == null || !view.isProtected(file.path())) {
      return false;
    }
    try {
      return file.path().endsWith(SharedPage.FILE_NAME)
          || ((int) Files.getAttribute(view.onHost(file.path()), "unix:mode", NOFOLLOW_LINKS)
                  & S_IFMT)
              == S_IFIFO;
    } catch (IOException _) {
      return false;
    }
  }

  /** Logs a call if its result is a refusal. Returns the result that the program gets. */
  long observe(Call call, long result) throws BadAddressException {
    boolean isMkdir = call.syscall() == MKDIR || call.syscall() == MKDIRAT;
    if (isDataRemoved && isMkdir && result == -Errno.EEXIST && targetsDataDirectory(call)) {
      isDataRemoved = false;
      return 0;
    }
    if (result >= 0 || !ERRORS.contains((int) -result) || !PathArgument.writes(call)) {
      return result;
    }
    if (view.container() == null && removesDirectory(call) && targetsDataDirectory(call)) {
      // The data directory is a mount point, but `rm -rf DATA && mkdir DATA` has to work.
      boolean isEmpty = isEmpty(view.onHost(view.dataDirectory()));
      isDataRemoved |= isEmpty;
      return isEmpty ? 0 : -Errno.ENOTEMPTY;
    }
    for (PathArgument argument : PathArgument.of(call.syscall())) {
      logRefusal(call.syscall(), argument.resolve(call, call.syscall(), call.arguments()));
    }
    return result;
  }

  /** Logs a failed call, unless its file is in a writable directory. */
  public void logRefusal(SystemCall call, @Nullable Lookup file) {
    if (file == null || !view.isProtected(file.path())) {
      return;
    }
    // Host process ids differ between runs, and control characters could forge log lines.
    String path =
        file.path().toString().replaceFirst("^/proc/\\d+", "/proc/self").replaceAll("\\p{Cc}", "?");
    if (!path.contains("/__pycache__")) { // Python tries this on each import and ignores errors.
      refusals.add("write access to " + path + " (" + call + ")");
    }
    if (loggedRefusals.size() <= MAX_LOGGED && loggedRefusals.add(call + path)) {
      log.accept(
          loggedRefusals.size() > MAX_LOGGED
              ? "further refused writes are not logged"
              : "refused %s %s: read-only; write to {data}, $HOME or /tmp".formatted(call, path));
    }
  }

  private static boolean removesDirectory(Call call) {
    return call.syscall() == RMDIR
        || (call.syscall() == UNLINKAT && (call.argument(2) & AT_REMOVEDIR) != 0);
  }

  private boolean targetsDataDirectory(Call call) throws BadAddressException {
    Lookup file =
        PathArgument.of(call.syscall()).getFirst().resolve(call, call.syscall(), call.arguments());
    return file != null && file.path().equals(view.dataDirectory());
  }

  private static boolean isEmpty(Path directory) {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.findAny().isEmpty();
    } catch (IOException _) {
      return false;
    }
  }
}

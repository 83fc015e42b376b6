package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Fcntl.AT_REMOVEDIR;
import static dev.faultline.harness.linux.abi.Fcntl.O_CREAT;
import static dev.faultline.harness.linux.abi.Fcntl.O_TRUNC;
import static dev.faultline.harness.linux.abi.Fcntl.RENAME_EXCHANGE;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.simulation.kernel.Errno.ENOSPC;

import dev.faultline.harness.crash.CrashModel;
import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.fs.LinuxDisk;
import dev.faultline.harness.linux.fs.TrackedCalls;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.PathArgument;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.trace.BadAddressException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/**
 * Records the creation, removal and renaming of files, so that a power loss can undo them. The
 * kernel performs the operations. See {@link CrashModel}.
 */
final class DirectoryEntryCalls implements SyscallHandler {

  void registerIn(SyscallTable table) {
    table.registerFallback(this, TrackedCalls.DIRECTORY_CHANGES.toArray(SystemCall[]::new));
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    if (!disk(call).tracksWrites()) {
      return PASS_THROUGH;
    }
    try {
      return switch (call.syscall()) {
        case OPEN, OPENAT, CREAT -> open(call);
        case RENAME, RENAMEAT, RENAMEAT2 -> rename(call);
        case UNLINK, UNLINKAT, RMDIR -> unlink(call);
        default -> create(call);
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static LinuxDisk disk(Call call) {
    return call.process().node().disk();
  }

  /** Records the creation or truncation of a file by open(2), openat(2) or creat(2). */
  private static long open(Call call) throws BadAddressException, IOException {
    boolean isAt = call.syscall() == OPENAT;
    long flags = call.syscall() == CREAT ? O_CREAT | O_TRUNC : call.argument(isAt ? 2 : 1);
    if ((flags & (O_CREAT | O_TRUNC)) == 0) {
      return PASS_THROUGH;
    }
    Path path = resolvePath(call, 0);
    if (!crashModel(call).contains(path)) {
      return PASS_THROUGH;
    }
    if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      if ((flags & O_TRUNC) != 0 && Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
        crashModel(call).beforeResize(path, 0);
      }
      return PASS_THROUGH;
    }
    return (flags & O_CREAT) == 0 ? PASS_THROUGH : runCreate(call, path);
  }

  /** Records the entry that mkdir(2), mknod(2), link(2), symlink(2) or an *at variant creates. */
  private static long create(Call call) throws BadAddressException, IOException {
    Path path = resolvePath(call, PathArgument.of(call.syscall()).size() - 1);
    return crashModel(call).contains(path) ? runCreate(call, path) : PASS_THROUGH;
  }

  /** Runs a call that creates {@code path}. Fails with ENOSPC on a full disk. */
  private static long runCreate(Call call, Path path) throws IOException {
    // The kernel reports EEXIST first, and `mkdir -p` relies on that.
    if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS) && disk(call).rejectsWrite()) {
      return -ENOSPC;
    }
    crashModel(call).beforeCreate(path);
    return run(call);
  }

  /** Records an unlink(2), unlinkat(2) or rmdir(2). */
  private static long unlink(Call call) throws BadAddressException, IOException {
    boolean isAt = call.syscall() == UNLINKAT;
    Path path = resolvePath(call, 0);
    boolean removesDirectory =
        call.syscall() == RMDIR || (isAt && (call.argument(2) & AT_REMOVEDIR) != 0);
    boolean exists =
        Files.exists(path, LinkOption.NOFOLLOW_LINKS)
            && Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS) == removesDirectory;
    if (!exists || !crashModel(call).contains(path)) {
      return PASS_THROUGH;
    }
    crashModel(call).beforeRemove(path);
    return run(call);
  }

  /** Records a rename(2), renameat(2) or renameat2(2). */
  private static long rename(Call call) throws BadAddressException, IOException {
    Path from = resolvePath(call, 0);
    Path to = resolvePath(call, 1);
    CrashModel model = crashModel(call);
    if (!Files.exists(from, LinkOption.NOFOLLOW_LINKS)
        || !model.contains(from)
        || !model.contains(to)) {
      return PASS_THROUGH;
    }
    if (call.syscall() == RENAMEAT2 && (call.argument(4) & RENAME_EXCHANGE) != 0) {
      model.beforeExchange(from, to);
    } else {
      model.beforeRename(from, to);
    }
    return run(call);
  }

  /** Runs a call that has been announced to the model, before any other thread can run. */
  private static long run(Call call) throws IOException {
    long result = call.inject(call.syscall(), call.arguments());
    crashModel(call).resolvePendingChange();
    return result;
  }

  private static CrashModel crashModel(Call call) {
    return disk(call).model();
  }

  /**
   * Returns the first or the second file that a call is about to change, as the crash model knows
   * it, with symbolic links resolved as the call resolves them. The undo log must never follow a
   * link out of the data directory. If the path cannot be resolved, returns the root directory,
   * which belongs to no node.
   */
  static Path resolvePath(Call call, int index) throws BadAddressException {
    FileSystemView.Lookup lookup =
        PathArgument.of(call.syscall()).get(index).resolve(call, call.syscall(), call.arguments());
    if (lookup == null) {
      return Path.of("/");
    }
    call.process().node().view().beforeChange(lookup);
    return disk(call).layout().onHost(lookup.path());
  }
}

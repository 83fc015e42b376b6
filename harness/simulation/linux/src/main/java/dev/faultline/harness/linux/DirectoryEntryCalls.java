package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.ErrnoBase.ENOSPC;
import static dev.faultline.harness.linux.abi.Fcntl.AT_REMOVEDIR;
import static dev.faultline.harness.linux.abi.Fcntl.O_CREAT;
import static dev.faultline.harness.linux.abi.Fcntl.O_TRUNC;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.linux.abi.SystemCall;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;

/** Notes what programs do to the names of files, which the kernel carries out. */
final class DirectoryEntryCalls implements SyscallHandler {

  /** The calls that only a {@linkplain LinuxDisk#isWatched watched} disk has. */
  static final Set<SystemCall> CHANGES =
      EnumSet.of(
          OPEN, OPENAT, CREAT, RENAME, RENAMEAT, RENAMEAT2, UNLINK, UNLINKAT, RMDIR, MKDIR, MKDIRAT,
          LINK, LINKAT, SYMLINK, SYMLINKAT);

  void addTo(SyscallTable table) {
    table.putLast(this, CHANGES.toArray(SystemCall[]::new));
  }

  @Override
  public long answer(Call call) throws BadAddressException {
    if (!disk(call).isWatched()) {
      return KERNEL;
    }
    try {
      return switch (call.kind()) {
        case OPEN, OPENAT, CREAT -> open(call);
        case RENAME, RENAMEAT, RENAMEAT2 -> rename(call);
        case UNLINK, UNLINKAT, RMDIR -> remove(call);
        default -> create(call);
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static LinuxDisk disk(Call call) {
    return call.process().home().disk();
  }

  private static long open(Call call) throws BadAddressException, IOException {
    boolean isAt = call.kind() == OPENAT;
    long flags = call.kind() == CREAT ? O_CREAT | O_TRUNC : call.argument(isAt ? 2 : 1);
    if ((flags & (O_CREAT | O_TRUNC)) == 0) {
      return KERNEL;
    }
    Path path = place(call, 0);
    LinuxDisk disk = disk(call);
    if (!disk.isMine(path)) {
      return KERNEL;
    }
    if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      if ((flags & O_TRUNC) != 0 && Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
        DiskCalls.resizing(disk.file(path), 0);
      }
      return KERNEL;
    }
    return (flags & O_CREAT) == 0 ? KERNEL : made(call, path);
  }

  private static long create(Call call) throws BadAddressException {
    Path path = place(call, PathArgument.of(call.kind()).size() - 1);
    return disk(call).isMine(path) ? made(call, path) : KERNEL;
  }

  /** Has the kernel make something new, and notes its name. */
  private static long made(Call call, Path path) {
    if (disk(call).refusesToWrite()) {
      return -ENOSPC;
    }
    long result = call.ask(call.kind(), DiskCalls.arguments(call));
    if (result >= 0) {
      disk(call).names().created(path);
    }
    return result;
  }

  private static long remove(Call call) throws BadAddressException, IOException {
    boolean isAt = call.kind() == UNLINKAT;
    Path path = place(call, 0);
    boolean isOfFolder = call.kind() == RMDIR || (isAt && (call.argument(2) & AT_REMOVEDIR) != 0);
    boolean isThere =
        Files.exists(path, LinkOption.NOFOLLOW_LINKS)
            && Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS) == isOfFolder;
    return isThere && disk(call).isMine(path)
        ? done(call, disk(call).names().removing(path))
        : KERNEL;
  }

  private static long rename(Call call) throws BadAddressException, IOException {
    Path from = place(call, 0);
    Path to = place(call, 1);
    boolean isPlain = call.kind() != RENAMEAT2 || call.argument(4) == 0;
    boolean isThere = Files.exists(from, LinkOption.NOFOLLOW_LINKS);
    return isPlain && isThere && disk(call).isMine(from) && disk(call).isMine(to)
        ? done(call, disk(call).names().renaming(from, to))
        : KERNEL;
  }

  private static long done(Call call, Runnable note) {
    long result = call.ask(call.kind(), DiskCalls.arguments(call));
    if (result >= 0) {
      note.run();
    }
    return result;
  }

  /**
   * Returns the first or the second file that a call names, with symbolic links resolved as the
   * call resolves them. The undo log must never follow a link out of the data directory. If the
   * path cannot be resolved, returns the root directory, which belongs to no node.
   */
  static Path place(Call call, int index) throws BadAddressException {
    FileSystemView.Lookup found =
        PathArgument.of(call.kind())
            .get(index)
            .resolve(call, call.kind(), DiskCalls.arguments(call));
    return found == null ? Path.of("/") : found.path();
  }
}

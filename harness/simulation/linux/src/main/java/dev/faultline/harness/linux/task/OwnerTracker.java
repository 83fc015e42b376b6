package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.AT_EACCESS;
import static dev.faultline.harness.linux.abi.Fcntl.AT_FDCWD;
import static dev.faultline.harness.linux.abi.Fcntl.O_CREAT;
import static dev.faultline.harness.linux.abi.Fcntl.RENAME_EXCHANGE;
import static dev.faultline.harness.linux.abi.Stat.ALLPERMS;
import static dev.faultline.harness.linux.abi.Stat.STX_GID;
import static dev.faultline.harness.linux.abi.Stat.STX_MODE;
import static dev.faultline.harness.linux.abi.Stat.STX_UID;
import static dev.faultline.harness.linux.abi.Stat.S_IFMT;
import static dev.faultline.harness.linux.abi.Stat.S_ISGID;
import static dev.faultline.harness.linux.abi.Stat.S_ISUID;
import static dev.faultline.harness.linux.abi.SystemCall.ACCESS;
import static dev.faultline.harness.linux.abi.SystemCall.FACCESSAT;
import static dev.faultline.harness.linux.abi.SystemCall.FACCESSAT2;
import static dev.faultline.harness.linux.abi.SystemCall.FCHOWN;
import static dev.faultline.harness.linux.abi.SystemCall.FSTAT;
import static dev.faultline.harness.linux.abi.SystemCall.RENAMEAT2;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.faultline.harness.image.ImageOwners;
import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.ContainerFileSystem;
import dev.faultline.harness.linux.fs.FileOwners;
import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.simulation.kernel.Errno;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies a container's system calls to its {@link FileOwners}. Owners decide the results of
 * stat(2), chown(2) and access(2), but no other call fails for lack of permission.
 */
public final class OwnerTracker {
  private static final String DELETED_SUFFIX = " (deleted)";
  private static final Path PROC = Path.of("/proc");

  private final ContainerFileSystem files;
  private final FileOwners owners;

  OwnerTracker(ContainerFileSystem files) {
    this.files = files;
    this.owners = files.owners();
  }

  /**
   * Runs a call in the kernel, and records the names that it creates and the modes that it sets.
   */
  long inject(LinuxThread thread, SystemCall call, long[] arguments) {
    try {
      return switch (call) {
        case OPEN, OPENAT, OPENAT2 ->
            (PathArgument.openFlags(thread, call, arguments) & O_CREAT) == 0
                ? thread.injectDirectly(call, arguments)
                : create(thread, call, arguments);
        case CREAT, MKDIR, MKDIRAT, MKNOD, MKNODAT, SYMLINK, SYMLINKAT ->
            create(thread, call, arguments);
        case RENAME, RENAMEAT, RENAMEAT2, LINK, LINKAT -> renameOrLink(thread, call, arguments);
        case CHMOD, FCHMOD, FCHMODAT, FCHMODAT2 -> chmod(thread, call, arguments);
        default -> thread.injectDirectly(call, arguments);
      };
    } catch (BadAddressException _) {
      return -Errno.EFAULT;
    }
  }

  private long create(LinuxThread thread, SystemCall call, long[] arguments)
      throws BadAddressException {
    Path path = resolve(thread, call, arguments, 0);
    boolean exists = path != null && Files.exists(files.onHost(path), NOFOLLOW_LINKS);
    long result = thread.injectDirectly(call, arguments);
    if (result >= 0 && path != null && !exists) {
      ImageOwners.Entry creator = caller(thread);
      ImageOwners.Entry parent = withMode(thread, path.resolveSibling(""));
      int gid = (parent.mode() & S_ISGID) == 0 ? creator.gid() : parent.gid();
      owners.set(path, new ImageOwners.Entry(creator.uid(), gid, FileOwners.MODE_ON_DISK));
    }
    return result;
  }

  private long renameOrLink(LinuxThread thread, SystemCall call, long[] arguments)
      throws BadAddressException {
    Path from = resolve(thread, call, arguments, 0);
    Path to = resolve(thread, call, arguments, 1);
    long result = thread.injectDirectly(call, arguments);
    if (result == 0 && to != null) {
      ImageOwners.Entry owner = ownerOf(thread, from);
      if (from != null) {
        Map<String, ImageOwners.Entry> moved = owners.getTree(from);
        if (call == RENAMEAT2 && (arguments[4] & RENAME_EXCHANGE) != 0) {
          owners.setTree(from, owners.getTree(to));
          owners.set(from, ownerOf(thread, to));
        }
        owners.setTree(to, moved);
      }
      owners.set(to, owner);
    }
    return result;
  }

  private long chmod(LinuxThread thread, SystemCall call, long[] arguments)
      throws BadAddressException {
    Path path = resolve(thread, call, arguments, 0);
    long result = thread.injectDirectly(call, arguments);
    ImageOwners.Entry owner = ownerOf(thread, path);
    if (result == 0 && path != null && owner.mode() != FileOwners.MODE_ON_DISK) {
      owners.set(path, new ImageOwners.Entry(owner.uid(), owner.gid(), FileOwners.MODE_ON_DISK));
    }
    return result;
  }

  /** Implements the chown(2) family. {@code argumentsWithoutIds} let the kernel check the file. */
  public long chown(Call call, int uid, int gid, long[] argumentsWithoutIds)
      throws BadAddressException {
    if (call.syscall() == FCHOWN ? OpenDescriptor.of(call) != null : FdLinks.find(call) != null) {
      return 0; // Pipes and sockets belong to whoever asks.
    }
    Path path = resolve(call, call.syscall(), argumentsWithoutIds, 0);
    if (path != null) {
      call.process()
          .node()
          .view()
          .beforeChange(new FileSystemView.Lookup(path, /* crossesPrivate= */ true));
    }
    long result = call.inject(call.syscall(), argumentsWithoutIds);
    if (result < 0 || path == null) {
      return result;
    }
    ImageOwners.Entry old = ownerOf(call, path);
    if (!call.credentials().mayChown(old, uid, gid)) {
      return -Errno.EPERM;
    }
    boolean keepsMode =
        old.mode() == FileOwners.MODE_ON_DISK
            || Files.isDirectory(files.onHost(path), NOFOLLOW_LINKS);
    owners.set(
        path,
        new ImageOwners.Entry(
            IdSet.orElse(uid, old.uid()),
            IdSet.orElse(gid, old.gid()),
            keepsMode ? old.mode() : old.mode() & ~(S_ISUID | S_ISGID)));
    return 0;
  }

  /**
   * Puts the owner and mode of the file that a call of the stat(2) family names into its result.
   */
  public void virtualize(Call call, ByteBuffer statx) throws BadAddressException {
    ImageOwners.Entry owner =
        ownerOf(
            call,
            call.syscall() == FSTAT
                ? pathOf(call, call.argument(0))
                : resolve(call, call.syscall(), call.arguments(), 0));
    statx.putInt(STX_UID, owner.uid()).putInt(STX_GID, owner.gid());
    if (owner.mode() != FileOwners.MODE_ON_DISK) {
      statx.putShort(STX_MODE, (short) ((statx.getShort(STX_MODE) & S_IFMT) | owner.mode()));
    }
  }

  /** Fails an access(2) that the file's mode forbids. Returns false for any other call. */
  static boolean intercept(LinuxThread thread) {
    OwnerTracker tracker = thread.process().node().owners();
    SystemCall call = thread.syscall();
    try {
      boolean isDenied =
          tracker != null
              && (call == ACCESS || call == FACCESSAT || call == FACCESSAT2)
              && tracker.deniesAccess(thread);
      if (isDenied) {
        thread.complete(-Errno.EACCES);
      }
      return isDenied;
    } catch (BadAddressException _) {
      return false; // The kernel returns EFAULT.
    }
  }

  private boolean deniesAccess(Call call) throws BadAddressException {
    int access = (int) call.argument(call.syscall() == ACCESS ? 1 : 2);
    Path path = access == 0 ? null : resolve(call, call.syscall(), call.arguments(), 0);
    boolean usesEffectiveIds = call.syscall() == FACCESSAT2 && (call.argument(3) & AT_EACCESS) != 0;
    return path != null
        && Files.exists(files.onHost(path), NOFOLLOW_LINKS)
        && !call.credentials().mayAccess(withMode(call, path), access, usesEffectiveIds);
  }

  /** Updates the credentials of a thread that has executed a program. */
  void onExec(LinuxThread thread) {
    Path program = files.resolve(FdInfo.procPath(thread.process(), "exe"));
    thread.credentials().onExec(withMode(thread, program));
  }

  private static ImageOwners.Entry caller(Call call) {
    ThreadCredentials credentials = call.credentials();
    return new ImageOwners.Entry(
        credentials.user().fileSystem(), credentials.group().fileSystem(), FileOwners.MODE_ON_DISK);
  }

  /**
   * A file without a known owner belongs to the caller, so that no run depends on the host's ids.
   */
  private ImageOwners.Entry ownerOf(Call call, @Nullable Path path) {
    ImageOwners.Entry owner = path == null ? null : owners.get(path);
    return owner == null ? caller(call) : owner;
  }

  /** Like {@link #ownerOf}, but always with the file's mode, which is 0 if it does not exist. */
  private ImageOwners.Entry withMode(Call call, Path path) {
    ImageOwners.Entry owner = ownerOf(call, path);
    try {
      return owner.mode() != FileOwners.MODE_ON_DISK
          ? owner
          : new ImageOwners.Entry(
              owner.uid(),
              owner.gid(),
              (int) Files.getAttribute(files.onHost(path), "unix:mode", NOFOLLOW_LINKS) & ALLPERMS);
    } catch (IOException _) {
      return new ImageOwners.Entry(owner.uid(), owner.gid(), 0);
    }
  }

  /**
   * Returns the first or second file that a call names, or null if it cannot have a recorded owner.
   */
  private static @Nullable Path resolve(Call thread, SystemCall call, long[] arguments, int index)
      throws BadAddressException {
    PathArgument argument = PathArgument.of(call).get(index);
    int dirfd = argument.dirfd(arguments);
    String text = argument.readPath(thread, arguments);
    if (text.isEmpty() && dirfd != AT_FDCWD) {
      return pathOf(thread, dirfd);
    }
    if (text.startsWith("/proc/") && !text.startsWith("/proc/self/")) {
      return null; // The host has other process ids.
    }
    FileSystemView.Lookup file =
        PathArgument.resolve(
            thread,
            dirfd,
            text,
            text.endsWith("/") || argument.followsSymlink(thread, call, arguments));
    return file == null || !isOrdinary(file.path()) ? null : file.path();
  }

  private static @Nullable Path pathOf(Call call, long fd) {
    try {
      Path path = Files.readSymbolicLink(FdInfo.procLink(call, fd));
      return isOrdinary(path) ? path : null;
    } catch (IOException _) {
      return null; // The kernel reports the invalid descriptor.
    }
  }

  private static boolean isOrdinary(Path path) {
    return path.isAbsolute()
        && !path.startsWith(PROC)
        && !path.startsWith(ContainerFileSystem.SIMULATOR_FILES)
        && !path.toString().endsWith(DELETED_SUFFIX);
  }
}

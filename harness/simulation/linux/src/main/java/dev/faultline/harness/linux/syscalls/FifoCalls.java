package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Fcntl.O_ACCMODE;
import static dev.faultline.harness.linux.abi.Fcntl.O_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.O_CREAT;
import static dev.faultline.harness.linux.abi.Fcntl.O_DIRECTORY;
import static dev.faultline.harness.linux.abi.Fcntl.O_EXCL;
import static dev.faultline.harness.linux.abi.Fcntl.O_NONBLOCK;
import static dev.faultline.harness.linux.abi.Fcntl.O_PATH;
import static dev.faultline.harness.linux.abi.Fcntl.O_RDONLY;
import static dev.faultline.harness.linux.abi.Fcntl.O_WRONLY;
import static dev.faultline.harness.linux.abi.Stat.S_IFIFO;
import static dev.faultline.harness.linux.abi.Stat.S_IFMT;
import static dev.faultline.harness.linux.abi.SystemCall.CREAT;
import static dev.faultline.harness.linux.abi.SystemCall.MKNOD;
import static dev.faultline.harness.linux.abi.SystemCall.MKNODAT;
import static dev.faultline.harness.linux.abi.SystemCall.OPEN;
import static dev.faultline.harness.linux.abi.SystemCall.OPENAT;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.faultline.harness.linux.fs.FileSystemView;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.FdAllocator;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.PathArgument;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.Pipe;
import dev.faultline.harness.simulation.kernel.PipeEnd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Handles the creation and opening of FIFOs. The kernel creates the file, but opening it yields an
 * emulated pipe, since the real one could block. See fifo(7).
 */
final class FifoCalls implements SyscallHandler {

  /** A file on the host. The time tells apart files that have had the same inode number. */
  private record FileId(Object inode, FileTime created) {}

  private final Map<FileId, Pipe> pipes = new LinkedHashMap<>();

  /** Whether a program has created a FIFO. Until then, opening a file needs no check. */
  private boolean hasFifos;

  /** The saved state of an open(2) that waits for the opposite end. */
  private record PendingOpen(PipeEnd end, OpenDescriptor file) {}

  void registerIn(SyscallTable table) {
    table.registerFallback(this, MKNOD, MKNODAT, OPEN, OPENAT, CREAT);
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    return switch (call.syscall()) {
      case MKNOD -> mknod(call, call.argument(1));
      case MKNODAT -> mknod(call, call.argument(2));
      case OPEN -> open(call, call.argument(1));
      case OPENAT -> open(call, call.argument(2));
      default -> open(call, O_WRONLY);
    };
  }

  /** Lets the kernel create a FIFO, and refuses every other file type with EPERM. */
  private long mknod(Call call, long mode) {
    if ((mode & S_IFMT) != S_IFIFO) {
      return call.refuse("mknod for anything but FIFOs", Errno.EPERM);
    }
    hasFifos = true;
    return PASS_THROUGH;
  }

  /** Opens a FIFO as an emulated pipe. Returns PASS_THROUGH for other files. */
  private long open(Call call, long flags) throws BadAddressException {
    if (call.savedState() instanceof PendingOpen pending) {
      return installFdOrWaitForPeer(call, pending, flags);
    }
    boolean opensForIo =
        (flags & (O_PATH | O_DIRECTORY)) == 0 && (flags & (O_CREAT | O_EXCL)) != (O_CREAT | O_EXCL);
    FileId fifo = hasFifos && opensForIo ? findFifo(call) : null;
    if (fifo == null) {
      return PASS_THROUGH;
    }
    pipes.values().removeIf(Pipe::isUnused); // Their data is lost.
    Pipe pipe = pipes.computeIfAbsent(fifo, _ -> new Pipe());
    long access = flags & O_ACCMODE;
    boolean isNonBlocking = (flags & O_NONBLOCK) != 0;
    if (access == O_WRONLY && isNonBlocking && !pipe.hasReader()) {
      return -Errno.ENXIO;
    }
    PipeEnd end = pipe.open(call.process().node(), access != O_WRONLY, access != O_RDONLY);
    PendingOpen pending = new PendingOpen(end, new OpenDescriptor(end, isNonBlocking));
    Descriptor.Watcher waker = _ -> call.wake();
    end.watch(waker);
    pending.file.retain();
    call.onCompletion(() -> {
      end.unwatch(waker);
      pending.file.release();
    });
    call.saveState(pending);
    return installFdOrWaitForPeer(call, pending, flags);
  }

  private static long installFdOrWaitForPeer(Call call, PendingOpen pending, long flags) {
    return pending.end.hasPeerOpened() || pending.file.isNonBlocking()
        ? FdAllocator.install(call, pending.file, (flags & O_CLOEXEC) != 0)
        : WAIT;
  }

  /** Returns the file that a call opens if it is one of the node's FIFOs, or else null. */
  private static @Nullable FileId findFifo(Call call) throws BadAddressException {
    FileSystemView.Lookup lookup =
        PathArgument.of(call.syscall()).getFirst().resolve(call, call.syscall(), call.arguments());
    if (lookup == null) {
      return null;
    }
    Path named = lookup.path();
    Path path = call.process().node().view().onHost(named);
    try {
      if (call.process().node().view().isProtected(named)
          || ((int) Files.getAttribute(path, "unix:mode", NOFOLLOW_LINKS) & S_IFMT) != S_IFIFO) {
        return null;
      }
      BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
      return new FileId(file.fileKey(), file.creationTime());
    } catch (IOException _) {
      return null; // The kernel reports the error.
    }
  }
}

package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.crash.CrashModel.END_OF_FILE;
import static dev.faultline.harness.crash.DataFile.BLOCK_BYTES;
import static dev.faultline.harness.linux.abi.Fcntl.FALLOC_FL_KEEP_SIZE;
import static dev.faultline.harness.linux.abi.Fcntl.FALLOC_FL_PUNCH_HOLE;
import static dev.faultline.harness.linux.abi.Fcntl.FALLOC_FL_ZERO_RANGE;
import static dev.faultline.harness.linux.abi.Fcntl.O_APPEND;
import static dev.faultline.harness.linux.abi.Fcntl.O_DIRECT;
import static dev.faultline.harness.linux.abi.Fcntl.O_DSYNC;
import static dev.faultline.harness.linux.abi.Fcntl.O_PATH;
import static dev.faultline.harness.linux.abi.Mman.MS_ASYNC;
import static dev.faultline.harness.linux.abi.Mman.MS_SYNC;
import static dev.faultline.harness.linux.abi.Stat.S_IFBLK;
import static dev.faultline.harness.linux.abi.Stat.S_IFDIR;
import static dev.faultline.harness.linux.abi.Stat.S_IFREG;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.linux.abi.Uio.SIZEOF_IOVEC;
import static dev.faultline.harness.simulation.kernel.Errno.ENOSPC;

import dev.faultline.harness.crash.CrashModel;
import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.LinuxDisk;
import dev.faultline.harness.linux.fs.TrackedCalls;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.FdInfo;
import dev.faultline.harness.linux.task.MappingMonitor;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.task.WritebackErrors;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.programs.SharedMapping;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Handles fsync(2) and the other calls that make real files durable, and observes writes to them.
 *
 * <p>Syncs are emulated: they block for a latency that {@link LinuxDisk} chooses, and can fail with
 * EIO. Only an msync(2) that covers no tracked mapping is left to the kernel, which may then sync
 * the host's disk. Each write is reported to the {@link CrashModel} before the kernel performs it.
 */
record DiskCalls(Scheduler scheduler) implements SyscallHandler {

  private static final Set<SystemCall> SYNCS =
      EnumSet.of(FSYNC, FDATASYNC, SYNC_FILE_RANGE, SYNCFS, SYNC, MSYNC);

  void registerIn(SyscallTable table) {
    table.register(this, SYNCS.toArray(SystemCall[]::new));
    table.registerFallback(this, TrackedCalls.WRITES.toArray(SystemCall[]::new));
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    try {
      if (call.savedState() instanceof PendingSync pending) {
        return awaitSync(call, pending);
      }
      return switch (call.syscall()) {
        case FSYNC, FDATASYNC -> fsync(call);
        case SYNC -> syncAll(call);
        case SYNCFS -> syncfs(call);
        case SYNC_FILE_RANGE -> 0; // It guarantees no durability; see sync_file_range(2).
        case MSYNC -> msync(call);
        case FALLOCATE -> fallocate(call);
        case TRUNCATE, FTRUNCATE -> truncate(call);
        case MMAP -> {
          MappingMonitor.mmap(call);
          yield PASS_THROUGH;
        }
        default -> write(call);
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static LinuxDisk disk(Call call) {
    return call.process().node().disk();
  }

  /** Returns whether changes to {@code file} must be reported to the crash model. */
  private static boolean isTracked(Call call, Path file) {
    return disk(call).tracksWrites() && disk(call).hasFile(file);
  }

  // Syncs.

  /**
   * The saved state of a call that is blocked in a sync.
   *
   * @param dueNanos when the sync ends, not counting an injected slow-disk fault
   * @param result what the call returns if the sync succeeds
   */
  private record PendingSync(CrashModel.Sync sync, long dueNanos, long result) {}

  /** Implements fsync(2) and fdatasync(2). */
  private long fsync(Call call) throws IOException {
    FdInfo file = FdInfo.of(call, call.argument(0));
    if (file == null || file.hasFlag(O_PATH)) {
      return -Errno.EBADF;
    }
    disk(call).noteSync(file.diskPath());
    return switch (file.type()) {
      case S_IFREG, S_IFDIR, S_IFBLK ->
          beginSync(
              call,
              disk(call)
                  .syncOfFile(
                      file.link(), file.diskPath(), file.inode(), call.syscall() == FDATASYNC),
              0);
      default -> -Errno.EINVAL;
    };
  }

  /** Implements syncfs(2). All real files count as one file system. */
  private long syncfs(Call call) throws IOException {
    if (OpenDescriptor.of(call) != null) {
      return 0; // The file system of a pipe or a socket has nothing to sync.
    }
    return FdInfo.isOpenForIo(call, call.argument(0)) ? syncAll(call) : -Errno.EBADF;
  }

  private long syncAll(Call call) throws IOException {
    return beginSync(call, disk(call).model().beginSyncAll(), 0);
  }

  /**
   * Implements msync(2) with MS_SYNC, which syncs only the given range. Without that flag the call
   * causes no ptrace stop. It then syncs nothing, as on Linux.
   */
  private long msync(Call call) throws IOException {
    long flags = call.argument(2);
    List<SharedMapping> mappings =
        MappingMonitor.mappings(call, call.argument(0), call.argument(1));
    if (mappings.isEmpty() || (flags & MS_ASYNC) != 0) {
      return PASS_THROUGH;
    }
    // The kernel checks the arguments. If a part is not mapped, it still syncs the rest.
    long result = call.inject(MSYNC, call.argument(0), call.argument(1), flags & ~MS_SYNC);
    return result == 0 || result == -Errno.ENOMEM
        ? beginSync(call, disk(call).syncOfMappings(mappings), result)
        : result;
  }

  /**
   * Blocks the call until {@code sync} finishes. The call then returns {@code result}, or EIO. As
   * on Linux, a signal handler runs only afterwards.
   */
  private long beginSync(Call call, CrashModel.Sync sync, long result) throws IOException {
    PendingSync pending =
        new PendingSync(sync, scheduler.nowNanos() + disk(call).beginSyncNanos(), result);
    call.saveState(pending);
    call.setUninterruptible();
    return awaitSync(call, pending);
  }

  /**
   * Finishes the sync if its time has elapsed, and otherwise blocks. The end time is recomputed on
   * every retry, because a slow-disk fault can begin or heal during the sync.
   */
  private long awaitSync(Call call, PendingSync pending) throws IOException {
    LinuxDisk disk = disk(call);
    long dueNanos = pending.dueNanos + disk.faults().syncDelay().toNanos();
    if (dueNanos <= scheduler.nowNanos()) {
      // sync(2) does not report errors.
      return WritebackErrors.finishSync(call.process(), syncedFd(call), pending.sync)
              || call.syscall() == SYNC
          ? pending.result
          : -Errno.EIO;
    }
    Runnable wake = call::wake;
    Scheduler.Timer timer = scheduler.at(dueNanos, wake);
    disk.addFaultListener(wake);
    call.onCompletion(() -> {
      timer.cancel();
      disk.removeFaultListener(wake);
    });
    return WAIT;
  }

  /**
   * Returns the descriptor of the file that the call syncs, or NO_FD if it names no single file.
   */
  private static int syncedFd(Call call) {
    return switch (call.syscall()) {
      case SYNC, SYNCFS, MSYNC -> WritebackErrors.NO_FD;
      case COPY_FILE_RANGE -> (int) call.argument(2);
      default -> (int) call.argument(0);
    };
  }

  // Writes.

  /**
   * Reports a write(2), writev(2), pwrite(2), pwritev(2), pwritev2(2) or copy_file_range(2). A
   * synchronous write is performed here, and then blocks for a sync of the range that it wrote.
   */
  private long write(Call call) throws BadAddressException, IOException {
    LinuxDisk disk = disk(call);
    FileTransfer write = disk.tracksWrites() ? FileTransfer.of(call) : null;
    if (write == null) {
      return PASS_THROUGH;
    }
    long length = write.length();
    if (disk.faults().full()) {
      long room = roomInLastBlock(write);
      if ((room == 0 || room < length) && disk.rejectsWrite()) {
        if (room == 0) {
          return -ENOSPC;
        }
        length = room;
      }
    }
    disk.model().beforeWrite(write.file().link(), write.file().inode(), write.position(), length);
    disk.countWrite();
    boolean isShort = length < write.length();
    if (!isShort && !write.isSynchronous()) {
      return PASS_THROUGH;
    }
    long result =
        isShort
            ? writeShort(call, write, (int) length)
            : call.inject(call.syscall(), call.arguments());
    return result < 0 || !write.isSynchronous()
        ? result
        : beginSync(
            call,
            disk.syncOfRange(write.file().link(), write.position(), result, !write.syncsMetadata()),
            result);
  }

  /**
   * Returns how many bytes of a write a full disk accepts. As on ext4, a file can still grow to the
   * end of its last block, so the write that crosses that boundary is short; see write(2). As on a
   * copy-on-write file system, data cannot be overwritten.
   */
  private static long roomInLastBlock(FileTransfer write) {
    long size = write.file().sizeBytes();
    boolean appends = write.position() == size && !write.file().hasFlag(O_DIRECT);
    return appends ? Math.floorMod(-size, BLOCK_BYTES) : 0;
  }

  /** Performs a write with only its first {@code length} bytes, which is less than a block. */
  private static long writeShort(Call call, FileTransfer write, int length)
      throws BadAddressException {
    long[] arguments = call.arguments();
    switch (call.syscall()) {
      case COPY_FILE_RANGE -> arguments[4] = length;
      case WRITE, PWRITE64 -> arguments[2] = length;
      default -> {
        byte[] data = write.buffers().gather(call, 0, length);
        long vector = call.scratch(SIZEOF_IOVEC + length);
        byte[] iovec = new byte[SIZEOF_IOVEC + length];
        Structs.of(iovec).putLong(vector + SIZEOF_IOVEC).putLong(length).put(data);
        call.write(vector, iovec);
        arguments[1] = vector;
        arguments[2] = 1;
      }
    }
    return call.inject(call.syscall(), arguments);
  }

  /**
   * Reports that a sendfile(2) or splice(2) is about to write to {@code fd}.
   *
   * @param offset the file offset, or -1 for the descriptor's current position
   * @return 0, or {@code -ENOSPC} if the disk is full
   */
  static long beforeWrite(Call call, long fd, long offset, long length) throws IOException {
    LinuxDisk disk = disk(call);
    FdInfo file = disk.tracksWrites() ? FdInfo.ofDataFile(call, fd) : null;
    if (file == null) {
      return 0;
    }
    if (disk.rejectsWrite()) {
      return -ENOSPC;
    }

    if (file.hasFlag(O_DSYNC)) {
      // A write that is not reported is durable, unless an earlier one is undone.
      disk.model().complete(disk.syncOfFile(file.link(), /* isDataOnly= */ false));
    } else {
      long position = offset < 0 ? file.position() : offset;
      disk.model()
          .beforeWrite(file.link(), file.hasFlag(O_APPEND) ? END_OF_FILE : position, length);
    }
    disk.countWrite();
    return 0;
  }

  /** Reports a truncate(2) or ftruncate(2). */
  private static long truncate(Call call) throws BadAddressException, IOException {
    if (disk(call).tracksWrites()) {
      Path file =
          call.syscall() == TRUNCATE
              ? DirectoryEntryCalls.resolvePath(call, 0)
              : FdInfo.procLink(call, call.argument(0));
      if (isTracked(call, file)) {
        disk(call).model().beforeResize(file, call.argument(1));
      }
    }
    return PASS_THROUGH;
  }

  /** Implements fallocate(2). On a full disk it fails with ENOSPC. */
  private static long fallocate(Call call) throws IOException {
    long fd = call.argument(0);
    int mode = (int) call.argument(1);
    long offset = call.argument(2);
    long length = call.argument(3);
    long end = offset + length;
    Path file = FdInfo.procLink(call, fd);
    if (offset < 0 || length <= 0 || end < 0 || !Files.isRegularFile(file)) {
      return PASS_THROUGH; // The kernel rejects it.
    }
    long size = Files.size(file);
    boolean zeroes = (mode & ~FALLOC_FL_KEEP_SIZE) == FALLOC_FL_ZERO_RANGE;
    boolean allocates = mode == 0 || mode == FALLOC_FL_ZERO_RANGE;
    if (isTracked(call, file)) {
      if (disk(call).rejectsWrite()) {
        return -ENOSPC;
      }
      CrashModel model = disk(call).model();
      if (zeroes && offset < size) {
        model.beforeWrite(file, offset, Math.min(end, size) - offset);
      }
      if (allocates) {
        model.beforeAllocate(file, end);
      } else if (!zeroes && mode != FALLOC_FL_KEEP_SIZE) {
        model.beforeWrite(file, 0, size); // Other modes can punch holes or shift data.
      }
    }
    if (zeroes) { // tmpfs lacks this mode, but a hole reads as zeros too.
      long result =
          call.inject(FALLOCATE, fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, offset, length);
      return result == 0 && allocates && end > size ? call.inject(FTRUNCATE, fd, end) : result;
    }
    // Servers preallocate many megabytes that a short run never fills, so extend the file sparsely.
    return allocates && end > size && call.inject(FTRUNCATE, fd, end) == 0 ? 0 : PASS_THROUGH;
  }
}

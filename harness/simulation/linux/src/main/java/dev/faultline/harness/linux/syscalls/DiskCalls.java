package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Fcntl.FALLOC_FL_KEEP_SIZE;
import static dev.faultline.harness.linux.abi.Fcntl.O_APPEND;
import static dev.faultline.harness.linux.abi.Fcntl.O_DSYNC;
import static dev.faultline.harness.linux.abi.Mman.MAP_SHARED;
import static dev.faultline.harness.linux.abi.Mman.PROT_WRITE;
import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.linux.abi.Uio.IOV_LEN;
import static dev.faultline.harness.linux.abi.Uio.RWF_DSYNC;
import static dev.faultline.harness.linux.abi.Uio.RWF_SYNC;
import static dev.faultline.harness.linux.abi.Uio.SIZEOF_IOVEC;
import static dev.faultline.harness.simulation.kernel.Errno.ENOSPC;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.LinuxDisk;
import dev.faultline.harness.linux.fs.TrackedCalls;
import dev.faultline.harness.linux.fs.UnsyncedFile;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.FdInfo;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.kernel.Errno;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;

/**
 * Handles fsync(2) and the other calls that make real files durable, and observes writes to them.
 *
 * <p>Syncs never reach the host's disk. They block for a latency that {@link LinuxDisk} chooses,
 * and can fail with EIO. Before the kernel performs a write, the old contents are saved so that a
 * power loss can restore them.
 */
final class DiskCalls implements SyscallHandler {

  private static final Set<SystemCall> SYNCS =
      EnumSet.of(FSYNC, FDATASYNC, SYNC_FILE_RANGE, SYNCFS, SYNC, MSYNC);

  private final Scheduler scheduler;

  DiskCalls(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  void registerIn(SyscallTable table) {
    table.register(this, SYNCS.toArray(SystemCall[]::new));
    table.registerFallback(this, TrackedCalls.WRITES.toArray(SystemCall[]::new));
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    try {
      if (SYNCS.contains(call.syscall()) || call.savedState() instanceof PendingSync) {
        return fsync(call);
      }
      long outcome = disk(call).tracksWrites() ? recordChange(call) : PASS_THROUGH;
      return outcome == PASS_THROUGH && call.syscall() == FALLOCATE
          ? extendSparsely(call)
          : outcome;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static LinuxDisk disk(Call call) {
    return call.process().node().disk();
  }

  // Syncs.

  /**
   * The saved state of a call that is blocked in a sync.
   *
   * @param result what the call returns if the sync succeeds
   */
  private record PendingSync(LinuxDisk.Sync sync, long startNanos, long result) {}

  /**
   * Implements fsync(2) and fdatasync(2), which behave alike here. sync(2), syncfs(2) and msync(2)
   * sync the whole disk, whatever their arguments. sync_file_range(2) does nothing.
   */
  private long fsync(Call call) throws IOException {
    if (call.savedState() instanceof PendingSync pending) {
      return awaitSync(call, pending);
    }
    LinuxDisk disk = disk(call);
    if (call.syscall() == SYNC || call.syscall() == SYNCFS || call.syscall() == MSYNC) {
      return beginSync(call, disk.beginSyncAll(), 0);
    }
    if (call.syscall() == SYNC_FILE_RANGE) {
      return 0; // It guarantees no durability; see sync_file_range(2).
    }
    Path file = FdInfo.link(call, call.argument(0));
    return Files.exists(file) ? beginSync(call, disk.beginSync(file), 0) : -Errno.EBADF;
  }

  /** Blocks the call until {@code sync} finishes. The call then returns {@code result}, or EIO. */
  private long beginSync(Call call, LinuxDisk.Sync sync, long result) throws IOException {
    PendingSync pending = new PendingSync(sync, scheduler.nowNanos(), result);
    call.saveState(pending);
    return awaitSync(call, pending);
  }

  /**
   * Finishes the sync if its time has elapsed, and otherwise blocks. The end time is recomputed on
   * every retry, because a slow-disk fault can begin or heal during the sync.
   */
  private long awaitSync(Call call, PendingSync pending) throws IOException {
    LinuxDisk disk = disk(call);
    long due = pending.startNanos + pending.sync.nanos() + disk.faults().syncDelay().toNanos();
    if (due <= scheduler.nowNanos()) {
      return disk.finishSync(pending.sync) ? pending.result : -Errno.EIO;
    }
    Runnable wake = call::wake;
    Scheduler.Timer timer = scheduler.at(due, wake);
    disk.addFaultListener(wake);
    call.onCompletion(() -> {
      timer.cancel();
      disk.removeFaultListener(wake);
    });
    return WAIT;
  }

  // Writes.

  private long recordChange(Call call) throws BadAddressException, IOException {
    return switch (call.syscall()) {
      case WRITE, WRITEV, PWRITE64, PWRITEV, PWRITEV2, COPY_FILE_RANGE -> write(call);
      case TRUNCATE, FTRUNCATE -> truncate(call);
      case FALLOCATE -> fallocate(call);
      case MMAP -> mmap(call);
      default -> PASS_THROUGH;
    };
  }

  /**
   * Records a write(2), writev(2), pwrite(2), pwritev(2), pwritev2(2) or copy_file_range(2) in the
   * undo log. With O_DSYNC (which O_SYNC includes), RWF_DSYNC or RWF_SYNC, it also performs the
   * write and then blocks for a sync.
   */
  private long write(Call call) throws BadAddressException, IOException {
    boolean isCopy = call.syscall() == COPY_FILE_RANGE;
    long fd = call.argument(isCopy ? 2 : 0);
    long offset =
        switch (call.syscall()) {
          case PWRITE64, PWRITEV, PWRITEV2 -> call.argument(3);
          case COPY_FILE_RANGE ->
              call.argument(3) == 0 ? -1 : Structs.readLong(call, call.argument(3));
          default -> -1;
        };
    Path file = FdInfo.link(call, fd);
    if (!isOnDisk(call, file)) {
      return PASS_THROUGH;
    }
    FdInfo state = FdInfo.of(call.process(), fd);
    long outcome = recordWrite(disk(call), file, state, offset, length(call));
    boolean isSynced =
        state.has(O_DSYNC)
            || (call.syscall() == PWRITEV2 && (call.argument(5) & (RWF_DSYNC | RWF_SYNC)) != 0);
    if (outcome < 0 || !isSynced) {
      return outcome < 0 ? outcome : PASS_THROUGH;
    }
    long result = call.inject(call.syscall(), call.arguments());
    return result < 0 ? result : beginSync(call, disk(call).beginSync(file), result);
  }

  /**
   * Records an imminent write to {@code fd}, if the file is in the node's data directory.
   *
   * @param offset the file offset, or -1 for the descriptor's current position
   * @return 0, or {@code -ENOSPC} if the disk is full
   */
  static long beforeWrite(Call call, long fd, long offset, long length) throws IOException {
    Path file = FdInfo.link(call, fd);
    return disk(call).tracksWrites() && isOnDisk(call, file)
        ? recordWrite(disk(call), file, FdInfo.of(call.process(), fd), offset, length)
        : 0;
  }

  private static long recordWrite(LinuxDisk disk, Path file, FdInfo state, long offset, long length)
      throws IOException {
    if (disk.rejectsWrite()) {
      return -ENOSPC;
    }
    UnsyncedFile unsynced = disk.file(file);
    unsynced.beforeWrite(
        state.has(O_APPEND) ? unsynced.size() : offset < 0 ? state.position() : offset, length);
    disk.countWrite();
    return 0;
  }

  private static long length(Call call) throws BadAddressException {
    return switch (call.syscall()) {
      case WRITE, PWRITE64 -> call.argument(2);
      case COPY_FILE_RANGE -> call.argument(4);
      default -> {
        long sum = 0;
        for (long i = 0; i < call.argument(2); i++) {
          sum += Structs.readLong(call, call.argument(1) + SIZEOF_IOVEC * i + IOV_LEN);
        }
        yield sum;
      }
    };
  }

  /** Records a truncate(2) or ftruncate(2) in the undo log. */
  private long truncate(Call call) throws BadAddressException, IOException {
    Path file =
        call.syscall() == TRUNCATE
            ? DirectoryEntryCalls.resolvePath(call, 0)
            : FdInfo.link(call, call.argument(0));
    if (Files.exists(file) && isOnDisk(call, file)) {
      recordResize(disk(call).file(file), call.argument(1));
    }
    return PASS_THROUGH;
  }

  /** Saves the range that changes when a file is truncated or extended to {@code size} bytes. */
  static void recordResize(UnsyncedFile file, long size) throws IOException {
    long from = Math.min(size, file.size());
    file.beforeWrite(from, Math.max(size, file.size()) - from);
  }

  /** Records a fallocate(2) in the undo log, or fails with ENOSPC if the disk is full. */
  private long fallocate(Call call) throws IOException {
    Path file = FdInfo.link(call, call.argument(0));
    if (isOnDisk(call, file)) {
      if (disk(call).rejectsWrite()) {
        return -ENOSPC;
      }
      long mode = call.argument(1);
      UnsyncedFile unsynced = disk(call).file(file);
      if (mode == 0) {
        recordResize(unsynced, Math.max(unsynced.size(), call.argument(2) + call.argument(3)));
      } else if (mode != FALLOC_FL_KEEP_SIZE) {
        // Other modes can punch holes or shift data, so save the whole file.
        unsynced.beforeWrite(0, unsynced.size());
      }
    }
    return PASS_THROUGH;
  }

  /**
   * Turns a fallocate(2) that grows a file into an ftruncate(2). Servers preallocate many megabytes
   * that a short run never fills, and the kernel would allocate and zero every page.
   */
  private static long extendSparsely(Call call) throws IOException {
    Path file = FdInfo.link(call, call.argument(0));
    long length = call.argument(3);
    long end = call.argument(2) + length;
    boolean isLonger =
        call.argument(1) == 0
            && call.argument(2) >= 0
            && length > 0
            && Files.isRegularFile(file)
            && end > Files.size(file);
    return isLonger && call.inject(FTRUNCATE, call.argument(0), end) == 0 ? 0 : PASS_THROUGH;
  }

  /** Records a shared, writable mmap(2) of a file, whose pages a power loss can revert. */
  private long mmap(Call call) throws IOException {
    boolean isSharedWritable =
        (call.argument(2) & PROT_WRITE) != 0
            && (call.argument(3) & MAP_SHARED) != 0
            && (int) call.argument(4) >= 0;
    Path file = FdInfo.link(call, call.argument(4));
    if (isSharedWritable && isOnDisk(call, file)) {
      disk(call).file(file).addMapping(call.argument(5), call.argument(1));
    }
    return PASS_THROUGH;
  }

  // Helpers.

  /** Returns whether {@code file} is, or links to, a regular file in the node's data directory. */
  private static boolean isOnDisk(Call call, Path file) throws IOException {
    return Files.isRegularFile(file)
        && disk(call).contains(Files.isSymbolicLink(file) ? Files.readSymbolicLink(file) : file);
  }
}

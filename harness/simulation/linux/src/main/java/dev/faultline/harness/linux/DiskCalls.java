package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.ErrnoBase.ENOSPC;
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

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.unmodified.descriptors.Errno;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;

/**
 * Answers calls that sync files: they take the time of a made-up disk. Of calls that change files
 * it tells that disk first, and then lets the kernel carry them out.
 */
final class DiskCalls implements SyscallHandler {

  /** The calls that sync. */
  private static final Set<SystemCall> SYNCS =
      EnumSet.of(FSYNC, FDATASYNC, SYNC_FILE_RANGE, SYNCFS, SYNC, MSYNC);

  /**
   * The calls that change files, which only a {@linkplain LinuxDisk#isWatched watched} disk has.
   */
  static final Set<SystemCall> CHANGES =
      EnumSet.of(
          WRITE,
          WRITEV,
          PWRITE64,
          PWRITEV,
          PWRITEV2,
          TRUNCATE,
          FTRUNCATE,
          FALLOCATE,
          COPY_FILE_RANGE,
          MMAP);

  private final Scheduler scheduler;

  DiskCalls(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  void addTo(SyscallTable table) {
    table.put(this, SYNCS.toArray(SystemCall[]::new));
    table.putLast(this, CHANGES.toArray(SystemCall[]::new));
  }

  @Override
  public long answer(Call call) throws BadAddressException {
    try {
      if (SYNCS.contains(call.kind()) || call.kept() instanceof Waiting) {
        return sync(call);
      }
      long refused = disk(call).isWatched() ? change(call) : KERNEL;
      return refused == KERNEL && call.kind() == FALLOCATE ? extend(call) : refused;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static LinuxDisk disk(Call call) {
    return call.process().home().disk();
  }

  // Syncs.

  /**
   * A sync that a call waits for.
   *
   * @param result what the call returns after it
   */
  private record Waiting(LinuxDisk.Sync sync, long begunNanos, long result) {}

  private long sync(Call call) throws IOException {
    if (call.kept() instanceof Waiting waiting) {
      return wait(call, waiting);
    }
    LinuxDisk disk = disk(call);
    if (call.kind() == SYNC || call.kind() == SYNCFS || call.kind() == MSYNC) {
      return wait(call, disk.syncAll(), 0);
    }
    if (call.kind() == SYNC_FILE_RANGE) {
      return 0; // It promises nothing about what is durable.
    }
    Path file = file(call, call.argument(0));
    return Files.exists(file) ? wait(call, disk.sync(file), 0) : -Errno.EBADF;
  }

  private long wait(Call call, LinuxDisk.Sync sync, long result) throws IOException {
    Waiting waiting = new Waiting(sync, scheduler.nowNanos(), result);
    call.keep(waiting);
    return wait(call, waiting);
  }

  /** A plan can make the disk slow, or end that, while a sync is under way. */
  private long wait(Call call, Waiting waiting) throws IOException {
    LinuxDisk disk = disk(call);
    long due = waiting.begunNanos + waiting.sync.nanos() + disk.planned().syncDelay().toNanos();
    if (due <= scheduler.nowNanos()) {
      return disk.end(waiting.sync) ? waiting.result : -Errno.EIO;
    }
    Runnable again = call::again;
    Scheduler.Timer timer = scheduler.at(due, again);
    disk.whenPlanned(again);
    call.atEnd(() -> {
      timer.cancel();
      disk.stopWaiting(again);
    });
    return WAIT;
  }

  // Changes.

  private long change(Call call) throws BadAddressException, IOException {
    return switch (call.kind()) {
      case WRITE, WRITEV, PWRITE64, PWRITEV, PWRITEV2, COPY_FILE_RANGE -> write(call);
      case TRUNCATE, FTRUNCATE -> resize(call);
      case FALLOCATE -> allocate(call);
      case MMAP -> map(call);
      default -> KERNEL;
    };
  }

  private long write(Call call) throws BadAddressException, IOException {
    boolean isCopy = call.kind() == COPY_FILE_RANGE;
    long number = call.argument(isCopy ? 2 : 0);
    long offset =
        switch (call.kind()) {
          case PWRITE64, PWRITEV, PWRITEV2 -> call.argument(3);
          case COPY_FILE_RANGE ->
              call.argument(3) == 0 ? -1 : Structs.readLong(call, call.argument(3));
          default -> -1;
        };
    Path file = file(call, number);
    if (!isMine(call, file)) {
      return KERNEL;
    }
    FdInfo state = FdInfo.of(call.process(), number);
    long refused = note(disk(call), file, state, offset, length(call));
    boolean isSynced =
        state.has(O_DSYNC)
            || (call.kind() == PWRITEV2 && (call.argument(5) & (RWF_DSYNC | RWF_SYNC)) != 0);
    if (refused < 0 || !isSynced) {
      return refused < 0 ? refused : KERNEL;
    }
    long result = call.ask(call.kind(), arguments(call));
    return result < 0 ? result : wait(call, disk(call).sync(file), result);
  }

  /**
   * Tells the disk that an open file is about to be written to, if that is its own.
   *
   * @param offset where; -1 for its position
   * @return 0, or a negative error if the disk takes nothing
   */
  static long writing(Call call, long number, long offset, long length) throws IOException {
    Path file = file(call, number);
    return disk(call).isWatched() && isMine(call, file)
        ? note(disk(call), file, FdInfo.of(call.process(), number), offset, length)
        : 0;
  }

  private static long note(LinuxDisk disk, Path file, FdInfo state, long offset, long length)
      throws IOException {
    if (disk.refusesToWrite()) {
      return -ENOSPC;
    }
    UnsyncedFile known = disk.file(file);
    known.changing(
        state.has(O_APPEND) ? known.size() : offset < 0 ? state.position() : offset, length);
    disk.written();
    return 0;
  }

  private static long length(Call call) throws BadAddressException {
    return switch (call.kind()) {
      case WRITE, PWRITE64 -> call.argument(2);
      case COPY_FILE_RANGE -> call.argument(4);
      default -> {
        long sum = 0; // struct iovec: an address and a length.
        for (long i = 0; i < call.argument(2); i++) {
          sum += Structs.readLong(call, call.argument(1) + SIZEOF_IOVEC * i + IOV_LEN);
        }
        yield sum;
      }
    };
  }

  private long resize(Call call) throws BadAddressException, IOException {
    Path file =
        call.kind() == TRUNCATE ? DirectoryEntryCalls.place(call, 0) : file(call, call.argument(0));
    if (Files.exists(file) && isMine(call, file)) {
      resizing(disk(call).file(file), call.argument(1));
    }
    return KERNEL;
  }

  static void resizing(UnsyncedFile file, long size) throws IOException {
    long from = Math.min(size, file.size());
    file.changing(from, Math.max(size, file.size()) - from);
  }

  private long allocate(Call call) throws IOException {
    Path file = file(call, call.argument(0));
    if (isMine(call, file)) {
      if (disk(call).refusesToWrite()) {
        return -ENOSPC;
      }
      long mode = call.argument(1);
      UnsyncedFile known = disk(call).file(file);
      if (mode == 0) {
        resizing(known, Math.max(known.size(), call.argument(2) + call.argument(3)));
      } else if (mode != FALLOC_FL_KEEP_SIZE) { // It makes holes, or moves what is there.
        known.changing(0, known.size());
      }
    }
    return KERNEL;
  }

  /**
   * Makes a file longer without room for what it will have. Servers ask for many megabytes before
   * they write, which a short run never fills, and the kernel would make and clear each page.
   */
  private static long extend(Call call) throws IOException {
    Path file = file(call, call.argument(0));
    long length = call.argument(3);
    long end = call.argument(2) + length;
    boolean isLonger =
        call.argument(1) == 0
            && call.argument(2) >= 0
            && length > 0
            && Files.isRegularFile(file)
            && end > Files.size(file);
    return isLonger && call.ask(FTRUNCATE, call.argument(0), end) == 0 ? 0 : KERNEL;
  }

  private long map(Call call) throws IOException {
    boolean isWritten =
        (call.argument(2) & PROT_WRITE) != 0
            && (call.argument(3) & MAP_SHARED) != 0
            && (int) call.argument(4) >= 0;
    Path file = file(call, call.argument(4));
    if (isWritten && isMine(call, file)) {
      disk(call).file(file).mapping(call.argument(5), call.argument(1));
    }
    return KERNEL;
  }

  // Where files are.

  static long[] arguments(Call call) {
    long[] arguments = new long[6];
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = call.argument(i);
    }
    return arguments;
  }

  /** Returns the way to an open file that the kernel shows to us. */
  static Path file(Call call, long number) {
    return FdInfo.folder(call.process(), "fd").resolve(Integer.toString((int) number));
  }

  private static boolean isMine(Call call, Path file) throws IOException {
    return Files.isRegularFile(file)
        && disk(call).isMine(Files.isSymbolicLink(file) ? Files.readSymbolicLink(file) : file);
  }
}

package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.Aio.AIO_BUF;
import static dev.faultline.harness.linux.abi.Aio.AIO_DATA;
import static dev.faultline.harness.linux.abi.Aio.AIO_FILDES;
import static dev.faultline.harness.linux.abi.Aio.AIO_FLAGS;
import static dev.faultline.harness.linux.abi.Aio.AIO_LIO_OPCODE;
import static dev.faultline.harness.linux.abi.Aio.AIO_NBYTES;
import static dev.faultline.harness.linux.abi.Aio.AIO_OFFSET;
import static dev.faultline.harness.linux.abi.Aio.AIO_RESFD;
import static dev.faultline.harness.linux.abi.Aio.AIO_RW_FLAGS;
import static dev.faultline.harness.linux.abi.Aio.IOCB_CMD_FDSYNC;
import static dev.faultline.harness.linux.abi.Aio.IOCB_CMD_FSYNC;
import static dev.faultline.harness.linux.abi.Aio.IOCB_CMD_POLL;
import static dev.faultline.harness.linux.abi.Aio.IOCB_CMD_PREAD;
import static dev.faultline.harness.linux.abi.Aio.IOCB_CMD_PREADV;
import static dev.faultline.harness.linux.abi.Aio.IOCB_CMD_PWRITE;
import static dev.faultline.harness.linux.abi.Aio.IOCB_CMD_PWRITEV;
import static dev.faultline.harness.linux.abi.Aio.IOCB_FLAG_RESFD;
import static dev.faultline.harness.linux.abi.Aio.SIZEOF_IOCB;
import static dev.faultline.harness.linux.abi.Fcntl.O_ACCMODE;
import static dev.faultline.harness.linux.abi.Fcntl.O_RDONLY;
import static dev.faultline.harness.linux.abi.Fcntl.O_WRONLY;
import static dev.faultline.harness.linux.abi.Mman.MAP_ANONYMOUS;
import static dev.faultline.harness.linux.abi.Mman.MAP_PRIVATE;
import static dev.faultline.harness.linux.abi.Mman.PAGE_SIZE;
import static dev.faultline.harness.linux.abi.Mman.PROT_READ;
import static dev.faultline.harness.linux.abi.SystemCall.IO_CANCEL;
import static dev.faultline.harness.linux.abi.SystemCall.IO_DESTROY;
import static dev.faultline.harness.linux.abi.SystemCall.IO_GETEVENTS;
import static dev.faultline.harness.linux.abi.SystemCall.IO_PGETEVENTS;
import static dev.faultline.harness.linux.abi.SystemCall.IO_SETUP;
import static dev.faultline.harness.linux.abi.SystemCall.IO_SUBMIT;
import static dev.faultline.harness.linux.abi.SystemCall.MMAP;
import static dev.faultline.harness.linux.abi.SystemCall.MUNMAP;
import static dev.faultline.harness.linux.abi.SystemCall.PREAD64;
import static dev.faultline.harness.linux.abi.SystemCall.PREADV;
import static dev.faultline.harness.linux.abi.SystemCall.PWRITE64;
import static dev.faultline.harness.linux.abi.SystemCall.PWRITEV;
import static dev.faultline.harness.linux.abi.Uio.RWF_APPEND;
import static dev.faultline.harness.linux.abi.Uio.RWF_DSYNC;
import static dev.faultline.harness.linux.abi.Uio.RWF_SYNC;

import dev.faultline.harness.crash.CrashModel;
import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.LinuxDisk;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.FdInfo;
import dev.faultline.harness.linux.task.LinuxProcess;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.task.SyscallTable;
import dev.faultline.harness.linux.task.WritebackErrors;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.linux.trace.TimeStructs;
import dev.faultline.harness.loop.Scheduler;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.Errno;
import dev.faultline.harness.simulation.kernel.EventFd;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/**
 * Handles kernel asynchronous I/O. See io_submit(2).
 *
 * <p>Reads and writes are performed when they are submitted. Syncs and synchronous writes complete
 * after the disk's latency, and only then is their data durable.
 */
final class AioCalls implements SyscallHandler {

  private record ContextId(LinuxProcess process, long address) {}

  private final Scheduler scheduler;
  private final Map<ContextId, AioContext> contexts = new LinkedHashMap<>();

  AioCalls(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  void registerIn(SyscallTable table) {
    table.register(this, IO_SETUP, IO_DESTROY, IO_SUBMIT, IO_CANCEL, IO_GETEVENTS, IO_PGETEVENTS);
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    if (call.syscall() == IO_SETUP) {
      return ioSetup(call);
    }
    ContextId id = new ContextId(call.process(), call.argument(0));
    AioContext context = contexts.get(id);
    if (context == null) {
      return -Errno.EINVAL;
    }
    return switch (call.syscall()) {
      case IO_DESTROY -> {
        contexts.remove(id);
        context.destroy();
        yield call.inject(MUNMAP, id.address, PAGE_SIZE);
      }
      case IO_SUBMIT -> ioSubmit(call, context);
      case IO_CANCEL -> context.cancel(call.argument(1)) ? -Errno.EINPROGRESS : -Errno.EINVAL;
      default -> ioGetevents(call, context);
    };
  }

  /**
   * Implements io_setup(2). A context's id is the address of a ring of events, which libaio reads
   * directly if it has a magic number. This page of zeros makes it call io_getevents(2) instead.
   */
  private long ioSetup(Call call) throws BadAddressException {
    if (Structs.readLong(call, call.argument(1)) != 0 || (int) call.argument(0) <= 0) {
      return -Errno.EINVAL;
    }
    long ring = call.inject(MMAP, 0, PAGE_SIZE, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (ring < 0) {
      return ring;
    }
    contexts.keySet().removeIf(id -> id.process.hasExited());
    contexts.put(new ContextId(call.process(), ring), new AioContext());
    Structs.write(call, call.argument(1), Structs.allocate(Long.BYTES).putLong(ring));
    return 0;
  }

  /** Implements io_getevents(2) and io_pgetevents. */
  private static long ioGetevents(Call call, AioContext context) throws BadAddressException {
    long minEvents = call.argument(1);
    long maxEvents = call.argument(2);
    boolean hasTimeout = call.argument(4) != 0;
    long timeoutNanos = hasTimeout ? TimeStructs.readTimespec(call, call.argument(4)) : 0;
    if (minEvents < 0 || minEvents > maxEvents || timeoutNanos < 0) {
      return -Errno.EINVAL;
    }
    if (context.eventCount() >= minEvents
        || call.isTimedOut()
        || (hasTimeout && timeoutNanos == 0)) {
      return context.takeEvents(call, call.argument(3), maxEvents);
    }
    if (call.deliverUnmaskedSignal()) {
      return -Errno.EINTR;
    }
    if (!call.isRetry()) {
      context.addWaiter(call);
      if (hasTimeout) {
        call.setTimeout(timeoutNanos);
      }
    }
    return WAIT;
  }

  /** Implements io_submit(2), which fails only if the first request is rejected. */
  private long ioSubmit(Call call, AioContext context) {
    long count = call.argument(1);
    for (long i = 0; i < count; i++) {
      long error;
      try {
        error = submit(call, context, Structs.readLong(call, call.argument(2) + i * Long.BYTES));
      } catch (BadAddressException _) {
        error = -Errno.EFAULT;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      if (error < 0) {
        return i == 0 ? error : i;
      }
    }
    return count < 0 ? -Errno.EINVAL : count;
  }

  /** Starts the request at {@code address}. Returns 0, or a negated errno if it is rejected. */
  private long submit(Call call, AioContext context, long address)
      throws BadAddressException, IOException {
    ByteBuffer iocb = Structs.read(call, address, SIZEOF_IOCB);
    int fd = iocb.getInt(AIO_FILDES);
    OpenDescriptor emulated = OpenDescriptor.find(call, fd);
    if (emulated == null && !FdInfo.isOpenForIo(call, fd)) {
      return -Errno.EBADF;
    }
    EventFd notification = null;
    if ((iocb.getInt(AIO_FLAGS) & IOCB_FLAG_RESFD) != 0) {
      OpenDescriptor file = OpenDescriptor.find(call, iocb.getInt(AIO_RESFD));
      if (file == null || !(file.descriptor() instanceof EventFd counter)) {
        return -Errno.EINVAL;
      }
      notification = counter;
    }
    AioContext.Request request = context.newRequest(address, iocb.getLong(AIO_DATA), notification);
    int opcode = iocb.getShort(AIO_LIO_OPCODE);
    if (emulated != null) {
      return opcode == IOCB_CMD_POLL
          ? poll(emulated.descriptor(), (int) iocb.getLong(AIO_BUF), request)
          : call.refuse("asynchronous reads and writes of sockets and pipes", Errno.EINVAL);
    }
    return switch (opcode) {
      case IOCB_CMD_PREAD -> transfer(call, PREAD64, iocb, request);
      case IOCB_CMD_PREADV -> transfer(call, PREADV, iocb, request);
      case IOCB_CMD_PWRITE -> transfer(call, PWRITE64, iocb, request);
      case IOCB_CMD_PWRITEV -> transfer(call, PWRITEV, iocb, request);
      case IOCB_CMD_FSYNC, IOCB_CMD_FDSYNC -> {
        beginSync(
            call.process(),
            fd,
            call.process()
                .node()
                .disk()
                .syncOfFile(FdInfo.procLink(call, fd), opcode == IOCB_CMD_FDSYNC),
            request,
            0);
        yield 0;
      }
      default -> -Errno.EINVAL;
    };
  }

  /** Starts an IOCB_CMD_POLL, which completes when one of {@code events} is ready. Returns 0. */
  private static long poll(Descriptor file, int events, AioContext.Request request) {
    Descriptor.Watcher watcher =
        _ -> {
          if (file.readyEvents(events) != 0) {
            request.complete(file.readyEvents(events));
          }
        };
    file.watch(watcher);
    request.setCancellable(() -> file.unwatch(watcher));
    watcher.changed(0);
    return 0;
  }

  /** Performs a read or a write of a real file with {@code syscall}. */
  private long transfer(Call call, SystemCall syscall, ByteBuffer iocb, AioContext.Request request)
      throws BadAddressException, IOException {
    long[] arguments = {
      iocb.getInt(AIO_FILDES),
      iocb.getLong(AIO_BUF),
      iocb.getLong(AIO_NBYTES),
      iocb.getLong(AIO_OFFSET),
      0
    };
    int flags = iocb.getInt(AIO_RW_FLAGS);
    boolean isRead = FileTransfer.READS.contains(syscall);
    FdInfo file = FdInfo.of(call, arguments[0]);
    if (file == null || (file.flags() & O_ACCMODE) == (isRead ? O_WRONLY : O_RDONLY)) {
      return -Errno.EBADF;
    }
    if ((flags & RWF_APPEND) != 0) {
      return call.refuse("asynchronous writes with RWF_APPEND", Errno.EOPNOTSUPP);
    }
    if (iocb.getLong(AIO_OFFSET) < 0) {
      return -Errno.EINVAL;
    }
    LinuxDisk disk = call.process().node().disk();
    FileTransfer data = FileTransfer.of(call, syscall, arguments);
    if (data != null && !DirectIoCalls.isAligned(data, isRead)) {
      request.complete(-Errno.EINVAL);
    } else if (data == null || isRead || !disk.tracksWrites()) {
      request.complete(call.inject(syscall, arguments));
    } else if (disk.rejectsWrite()) {
      request.complete(-Errno.ENOSPC);
    } else {
      disk.model()
          .beforeWrite(data.file().link(), data.file().inode(), data.position(), data.length());
      disk.countWrite();
      long result = call.inject(syscall, arguments);
      if (result >= 0 && (data.isSynchronous() || (flags & (RWF_DSYNC | RWF_SYNC)) != 0)) {
        beginSync(
            call.process(),
            data.fd(),
            disk.syncOfRange(
                data.file().link(),
                data.position(),
                result,
                !data.syncsMetadata() && (flags & RWF_SYNC) == 0),
            request,
            result);
      } else {
        request.complete(result);
      }
    }
    return 0;
  }

  /** Completes {@code request} with {@code result}, or with EIO, when {@code sync} has finished. */
  private void beginSync(
      LinuxProcess process, int fd, CrashModel.Sync sync, AioContext.Request request, long result) {
    LinuxDisk disk = process.node().disk();
    long dueNanos = scheduler.nowNanos() + disk.beginSyncNanos();
    new Runnable() {
      private Scheduler.@Nullable Timer timer;

      @Override
      public void run() { // Runs again whenever a slow-disk fault begins or heals.
        if (timer != null) {
          timer.cancel();
        }
        disk.removeFaultListener(this);
        if (process.hasExited()) {
          return;
        }
        long endNanos = dueNanos + disk.faults().syncDelay().toNanos();
        if (endNanos > scheduler.nowNanos()) {
          timer = scheduler.at(endNanos, this);
          disk.addFaultListener(this);
          return;
        }
        Uncheck.run(() ->
            request.complete(WritebackErrors.finishSync(process, fd, sync) ? result : -Errno.EIO));
      }
    }.run();
  }
}

package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Fcntl.O_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.O_NONBLOCK;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;

import dev.faultline.harness.linux.abi.SystemCall;
import dev.faultline.harness.linux.fs.OpenFile;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.simulation.kernel.Descriptor;
import org.jspecify.annotations.Nullable;

/**
 * The open file description of an emulated file: the state that duplicated descriptors share. See
 * open(2).
 */
public final class OpenDescriptor extends OpenFile {

  public static final int CREATION_FLAGS = O_NONBLOCK | O_CLOEXEC;

  private final Descriptor descriptor;

  /** The O_NONBLOCK status flag. */
  private boolean isNonBlocking;

  private @Nullable SignalDrivenIo signalDrivenIo;

  public OpenDescriptor(Descriptor descriptor, boolean isNonBlocking) {
    this.descriptor = descriptor;
    this.isNonBlocking = isNonBlocking;
  }

  /**
   * Allocates a descriptor for {@code created}, honoring O_NONBLOCK and O_CLOEXEC in {@code flags}.
   * The SOCK_*, EFD_* and similar flags have the same values. Returns the descriptor or a negated
   * errno.
   */
  public static int open(Call call, Descriptor created, long flags) {
    return FdAllocator.install(
        call, new OpenDescriptor(created, (flags & O_NONBLOCK) != 0), (flags & O_CLOEXEC) != 0);
  }

  /**
   * Opens both files or neither, and stores their descriptors at {@code address}. Returns 0 or a
   * negated errno.
   */
  public static int openPair(
      Call call, Descriptor first, Descriptor second, long flags, long address)
      throws BadAddressException {
    int firstFd = open(call, first, flags);
    if (firstFd < 0) {
      return firstFd;
    }
    int secondFd = open(call, second, flags);
    if (secondFd < 0) {
      call.process().fds().close(firstFd);
      call.inject(SystemCall.CLOSE, firstFd);
      return secondFd;
    }
    Structs.write(
        call, address, Structs.allocate(2 * Integer.BYTES).putInt(firstFd).putInt(secondFd));
    return 0;
  }

  /** The saved state of a blocked call: its file and the bytes transferred so far. */
  private static final class BlockedTransfer {

    final OpenDescriptor file;
    long transferred;

    BlockedTransfer(OpenDescriptor file) {
      this.file = file;
    }
  }

  /**
   * Returns the emulated file that the call's first argument refers to, or null. A blocked call
   * keeps its original file, even if the descriptor has since been closed or reused.
   */
  public static @Nullable OpenDescriptor of(Call call) {
    return call.savedState() instanceof BlockedTransfer pending
        ? pending.file
        : find(call, (int) call.argument(0));
  }

  /** Returns the emulated file that {@code fd} refers to, or null. */
  public static @Nullable OpenDescriptor find(Call call, int fd) {
    return call.process().fds().get(fd) instanceof OpenDescriptor file ? file : null;
  }

  public Descriptor descriptor() {
    return descriptor;
  }

  public boolean isNonBlocking() {
    return isNonBlocking;
  }

  public void setNonBlocking(boolean isNonBlocking) {
    this.isNonBlocking = isNonBlocking;
  }

  /** Returns whether the O_ASYNC status flag is set. */
  public boolean isAsync() {
    return signalDrivenIo != null && signalDrivenIo.isEnabled();
  }

  /** Returns the file's settings for SIGIO. They are created when a program first needs them. */
  public SignalDrivenIo signalDrivenIo(Call call) {
    if (signalDrivenIo == null) {
      signalDrivenIo = new SignalDrivenIo((LinuxThread) call, descriptor);
    }
    return signalDrivenIo;
  }

  // Blocking.

  /** Returns the bytes that the call transferred before it last blocked. */
  public static long transferred(Call call) {
    return call.savedState() instanceof BlockedTransfer pending ? pending.transferred : 0;
  }

  /** Saves the call's progress, which becomes its result if a signal interrupts it. */
  public void setTransferred(Call call, long transferred) {
    if (transferred > 0) {
      getOrCreateBlockedTransfer(call).transferred = transferred;
      call.setPartialResult(transferred);
    }
  }

  private BlockedTransfer getOrCreateBlockedTransfer(Call call) {
    if (call.savedState() instanceof BlockedTransfer present) {
      return present;
    }
    BlockedTransfer created = new BlockedTransfer(this);
    call.saveState(created);
    return created;
  }

  /**
   * Blocks the call until this file reports one of the poll(2) {@code events}, and returns {@link
   * SyscallHandler#WAIT}. The file stays open meanwhile, even if its descriptors are closed.
   *
   * @param timeoutNanos the timeout, or 0 for none
   */
  public long await(Call call, int events, long timeoutNanos) {
    if (!call.isRetry()) {
      getOrCreateBlockedTransfer(call);
      retain();
      Descriptor.Watcher watcher = waker(call, events);
      descriptor.watch(watcher);
      call.onCompletion(() -> {
        descriptor.unwatch(watcher);
        release();
      });
      if (timeoutNanos > 0) {
        call.setTimeout(timeoutNanos);
      }
    }
    return SyscallHandler.WAIT;
  }

  /** Like {@link #await}, until this file is readable or {@code other} is writable. */
  public long awaitReadableOrWritable(Call call, Descriptor other) {
    Descriptor.Watcher watcher = waker(call, POLLOUT);
    other.watch(watcher);
    call.onCompletion(() -> other.unwatch(watcher));
    return await(call, POLLIN, 0);
  }

  /** Like {@link #await}, until {@code other} reports free buffer space with POLLOUT. */
  public long awaitWritable(Call call, Descriptor other, long timeoutNanos) {
    if (!call.isRetry()) {
      Descriptor.Watcher watcher = waker(call, POLLOUT);
      other.watch(watcher);
      call.onCompletion(() -> other.unwatch(watcher));
    }
    return await(call, 0, timeoutNanos);
  }

  /** Returns a watcher that wakes {@code call} on any of {@code events}, POLLERR or POLLHUP. */
  public static Descriptor.Watcher waker(Call call, int events) {
    return ready -> {
      if ((ready & (events | Descriptor.ALWAYS_REPORTED)) != 0) {
        call.wake();
      }
    };
  }

  @Override
  public void close() {
    descriptor.close();
  }
}

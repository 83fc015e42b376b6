package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Fcntl.O_CLOEXEC;
import static dev.faultline.harness.linux.abi.Fcntl.O_NONBLOCK;
import static dev.faultline.harness.linux.abi.Poll.POLLIN;
import static dev.faultline.harness.linux.abi.Poll.POLLOUT;

import dev.faultline.harness.unmodified.descriptors.Descriptor;
import org.jspecify.annotations.Nullable;

/** A made-up file that is open: all numbers that stand for it have its state in common. */
final class OpenDescriptor extends OpenFile {

  static final int CREATION_FLAGS = O_NONBLOCK | O_CLOEXEC;

  private final Descriptor descriptor;

  /** Whether calls on it never wait. */
  private boolean isNonBlocking;

  OpenDescriptor(Descriptor descriptor, boolean isNonBlocking) {
    this.descriptor = descriptor;
    this.isNonBlocking = isNonBlocking;
  }

  /** Returns the number that stands for {@code made} from now on. */
  static int open(Call call, Descriptor created, long flags) {
    return call.process()
        .fds()
        .add(
            new OpenDescriptor(created, (flags & O_NONBLOCK) != 0),
            (flags & O_CLOEXEC) != 0,
            FdTable.FIRST_EMULATED);
  }

  /** What a call that waits has asked for, and how much of it is done. */
  private static final class Pending {

    final OpenDescriptor file;
    long transferred;

    Pending(OpenDescriptor file) {
      this.file = file;
    }
  }

  /**
   * Returns what the first argument of {@code call} stands for: for one that waits, what it stood
   * for when it began. Null if that is no made-up file.
   */
  static @Nullable OpenDescriptor of(Call call) {
    return call.savedState() instanceof Pending pending
        ? pending.file
        : find(call, (int) call.argument(0));
  }

  /** Returns what {@code number} stands for; null if that is no made-up file. */
  static @Nullable OpenDescriptor find(Call call, int fd) {
    return call.process().fds().get(fd) instanceof OpenDescriptor file ? file : null;
  }

  Descriptor descriptor() {
    return descriptor;
  }

  boolean isNonBlocking() {
    return isNonBlocking;
  }

  void setNonBlocking(boolean isNonBlocking) {
    this.isNonBlocking = isNonBlocking;
  }

  // Waiting.

  /** Returns how much a call that waits has done already. */
  static long transferred(Call call) {
    return call.savedState() instanceof Pending pending ? pending.transferred : 0;
  }

  /** Notes how much {@code call} has done, which is its answer if a signal ends its wait. */
  void setTransferred(Call call, long transferred) {
    if (transferred > 0) {
      pending(call).transferred = transferred;
      call.setPartialResult(transferred);
    }
  }

  private Pending pending(Call call) {
    if (call.savedState() instanceof Pending present) {
      return present;
    }
    Pending created = new Pending(this);
    call.saveState(created);
    return created;
  }

  /**
   * Has {@code call} wait for one of {@code events}. The file stays open for it, whoever closes it
   * meanwhile.
   *
   * @param timeoutNanos 0 for no end
   */
  long await(Call call, int events, long timeoutNanos) {
    if (!call.isRetry()) {
      pending(call);
      retain();
      Descriptor.Watcher watcher = waker(call, events);
      descriptor.watch(watcher);
      call.onCompletion(() -> {
        descriptor.leave(watcher);
        release();
      });
      if (timeoutNanos > 0) {
        call.setTimeout(timeoutNanos);
      }
    }
    return SyscallHandler.WAIT;
  }

  /** As {@link #await}, for something to read here, or for room in {@code other}. */
  long awaitEither(Call call, Descriptor other) {
    Descriptor.Watcher watcher = waker(call, POLLOUT);
    other.watch(watcher);
    call.onCompletion(() -> other.leave(watcher));
    return await(call, POLLIN, 0);
  }

  /** As {@link #await}, for room that {@code other} has to make. */
  long awaitOther(Call call, Descriptor other) {
    if (!call.isRetry()) {
      Descriptor.Watcher watcher = waker(call, POLLOUT);
      other.watch(watcher);
      call.onCompletion(() -> other.leave(watcher));
    }
    return await(call, 0, 0);
  }

  /** Returns what has {@code call} asked again when one of {@code events} comes. */
  static Descriptor.Watcher waker(Call call, int events) {
    return ready -> {
      if ((ready & (events | Descriptor.ALWAYS)) != 0) {
        call.wake();
      }
    };
  }

  @Override
  void close() {
    descriptor.close();
  }
}

package dev.faultline.harness.linux.syscalls;

import static dev.faultline.harness.linux.abi.SystemCall.*;
import static dev.faultline.harness.simulation.kernel.Poll.EPOLL_CLOEXEC;
import static dev.faultline.harness.simulation.kernel.Poll.EPOLL_CTL_DEL;
import static dev.faultline.harness.simulation.kernel.Poll.POLLERR;
import static dev.faultline.harness.simulation.kernel.Poll.POLLFD_EVENTS;
import static dev.faultline.harness.simulation.kernel.Poll.POLLFD_REVENTS;
import static dev.faultline.harness.simulation.kernel.Poll.POLLHUP;
import static dev.faultline.harness.simulation.kernel.Poll.POLLIN;
import static dev.faultline.harness.simulation.kernel.Poll.POLLNVAL;
import static dev.faultline.harness.simulation.kernel.Poll.POLLOUT;
import static dev.faultline.harness.simulation.kernel.Poll.POLLPRI;
import static dev.faultline.harness.simulation.kernel.Poll.SIZEOF_EPOLL_EVENT;
import static dev.faultline.harness.simulation.kernel.Poll.SIZEOF_POLLFD;

import dev.faultline.harness.linux.fs.FdTable;
import dev.faultline.harness.linux.task.Call;
import dev.faultline.harness.linux.task.FdInfo;
import dev.faultline.harness.linux.task.OpenDescriptor;
import dev.faultline.harness.linux.task.SyscallHandler;
import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.linux.trace.TimeStructs;
import dev.faultline.harness.simulation.kernel.Descriptor;
import dev.faultline.harness.simulation.kernel.Epoll;
import dev.faultline.harness.simulation.kernel.Errno;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Handles epoll(7), poll(2) and select(2). The epoll instance itself, with its interest list and
 * the EPOLLET and EPOLLONESHOT modes, is an {@link Epoll}.
 *
 * <p>Some calls of Go programs never get here: {@code go_epoll} in {@code page.s} returns 0 for an
 * epoll_pwait(2) with a zero timeout on an instance that has no ready events.
 *
 * @param now supplies the simulation time
 */
record PollCalls(LongSupplier now) implements SyscallHandler {

  /**
   * Added to the timeout of epoll_wait(2) and epoll_pwait(2). Programs round their timeout down to
   * milliseconds, and would otherwise poll again for the remainder.
   */
  private static final long EPOLL_TIMEOUT_PADDING_NANOS = 900_000;

  private static final int MAX_EVENTS = 1 << 16;
  private static final int MAX_SELECT_FDS = 1 << 16;

  /** The poll events that correspond to {@code readfds}, {@code writefds} and {@code exceptfds}. */
  private static final int[] FD_SET_EVENTS = {
    POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI
  };

  @Override
  public long handle(Call call) throws BadAddressException {
    return switch (call.syscall()) {
      case EPOLL_CREATE -> (int) call.argument(0) <= 0 ? -Errno.EINVAL : epollCreate(call, 0);
      case EPOLL_CREATE1 ->
          (call.argument(0) & ~EPOLL_CLOEXEC) != 0
              ? -Errno.EINVAL
              : epollCreate(call, call.argument(0));
      case EPOLL_CTL -> epollCtl(call);
      case EPOLL_WAIT, EPOLL_PWAIT -> {
        long timeoutNanos = millisTimeout((int) call.argument(3));
        yield epollWait(
            call, timeoutNanos <= 0 ? timeoutNanos : timeoutNanos + EPOLL_TIMEOUT_PADDING_NANOS);
      }
      case EPOLL_PWAIT2 ->
          isInvalidTimespec(call, call.argument(3))
              ? -Errno.EINVAL
              : epollWait(call, timespecTimeout(call, call.argument(3)));
      case POLL -> poll(call, millisTimeout((int) call.argument(2)));
      case PPOLL ->
          isInvalidTimespec(call, call.argument(2))
              ? -Errno.EINVAL
              : poll(call, timespecTimeout(call, call.argument(2)));
      case SELECT ->
          select(
              call, call.argument(4) == 0 ? -1 : TimeStructs.readTimeval(call, call.argument(4)));
      case PSELECT6 -> select(call, timespecTimeout(call, call.argument(4)));
      default -> -Errno.ENOSYS;
    };
  }

  /** Converts a timeout in milliseconds to nanoseconds. Returns -1 for an infinite one. */
  private static long millisTimeout(int timeout) {
    return timeout < 0 ? -1 : TimeUnit.MILLISECONDS.toNanos(timeout);
  }

  private static boolean isInvalidTimespec(Call call, long address) throws BadAddressException {
    return !call.isRetry() && address != 0 && TimeStructs.readTimespec(call, address) < 0;
  }

  /** Reads a timeout in nanoseconds. Returns -1, which means infinite, for a null pointer. */
  private static long timespecTimeout(Call call, long address) throws BadAddressException {
    return address == 0 ? -1 : TimeStructs.readTimespec(call, address);
  }

  /**
   * For a call that found nothing ready, returns true if it has timed out or must not block.
   * Otherwise arms the timeout, unless that is negative, and returns false.
   */
  private static boolean expireOrArmTimeout(Call call, long timeoutNanos) {
    if (call.isTimedOut() || timeoutNanos == 0) {
      return true;
    }
    if (timeoutNanos > 0 && !call.isRetry()) {
      call.setTimeout(timeoutNanos);
    }
    return false;
  }

  private static void wakeOnEvents(Call call, Descriptor target, int events) {
    if (!call.isRetry()) {
      Descriptor.Watcher watcher = OpenDescriptor.waker(call, events);
      target.watch(watcher);
      call.onCompletion(() -> target.unwatch(watcher));
    }
  }

  // epoll(7).

  /** Implements epoll_create(2) and epoll_create1(2), whose arguments the caller has checked. */
  private static long epollCreate(Call call, long flags) {
    return OpenDescriptor.open(call, new Epoll(call.process().node()), flags);
  }

  /**
   * Implements epoll_ctl(2). Only emulated files can be watched. A real descriptor fails with
   * EPERM, as a regular file does on Linux.
   */
  private static long epollCtl(Call call) throws BadAddressException {
    OpenDescriptor file = OpenDescriptor.of(call);
    int operation = (int) call.argument(1);
    int fd = (int) call.argument(2);
    OpenDescriptor target = OpenDescriptor.find(call, fd);
    if (file == null) {
      return -Errno.EBADF;
    }
    if (target == null) {
      return FdInfo.isOpenForIo(call, fd) ? -Errno.EPERM : -Errno.EBADF;
    }
    if (!(file.descriptor() instanceof Epoll epoll) || epoll.equals(target.descriptor())) {
      return -Errno.EINVAL;
    }
    if (operation == EPOLL_CTL_DEL) {
      return epoll.control(operation, fd, target.descriptor(), 0, 0);
    }
    ByteBuffer event = Structs.read(call, call.argument(3), SIZEOF_EPOLL_EVENT);
    return epoll.control(operation, fd, target.descriptor(), event.getInt(), event.getLong());
  }

  /**
   * Implements epoll_wait(2), epoll_pwait(2) and epoll_pwait2(2). A negative timeout is infinite.
   */
  private static long epollWait(Call call, long timeoutNanos) throws BadAddressException {
    OpenDescriptor file = OpenDescriptor.of(call);
    int maxEvents = (int) call.argument(2);
    if (file == null) {
      return -Errno.EBADF;
    }
    if (!(file.descriptor() instanceof Epoll epoll) || maxEvents <= 0) {
      return -Errno.EINVAL;
    }
    call.process().setLastEpoll((int) call.argument(0), epoll);
    int count = copyEvents(call, epoll, Math.min(maxEvents, MAX_EVENTS));
    // Unlike ppoll(2), it does not check for signals if it must not block.
    if (count == 0 && timeoutNanos != 0 && call.deliverUnmaskedSignal()) {
      return -Errno.EINTR;
    }
    return count == 0 && !expireOrArmTimeout(call, timeoutNanos)
        ? file.await(call, POLLIN, 0)
        : count;
  }

  /**
   * Writes the ready events to the caller's {@code struct epoll_event} array, and returns how many.
   */
  private static int copyEvents(Call call, Epoll epoll, int maxEvents) throws BadAddressException {
    byte[] bytes = new byte[SIZEOF_EPOLL_EVENT * maxEvents];
    ByteBuffer events = Structs.of(bytes);
    int count =
        epoll.collectEvents(
            maxEvents,
            (fd, data, ready) -> {
              events.putInt(ready).putLong(data);
              if (call.process().isGo()) {
                call.process().goFastPath().markUsed(fd);
              }
            });
    call.write(call.argument(1), Arrays.copyOf(bytes, SIZEOF_EPOLL_EVENT * count));
    return count;
  }

  // poll(2).

  /** Implements poll(2) and ppoll(2). A negative timeout is infinite. */
  private static long poll(Call call, long timeoutNanos) throws BadAddressException {
    int count = (int) call.argument(1);
    if (count < 0 || count > FdTable.LIMIT) {
      return -Errno.EINVAL;
    }
    ByteBuffer pollfds = Structs.read(call, call.argument(0), SIZEOF_POLLFD * count);
    int readyCount = 0;
    for (int i = 0; i < count; i++) {
      int fd = pollfds.getInt(SIZEOF_POLLFD * i);
      int events = pollfds.getShort(SIZEOF_POLLFD * i + POLLFD_EVENTS);
      int ready = fd < 0 ? 0 : readyEvents(call, fd, events);
      pollfds.putShort(SIZEOF_POLLFD * i + POLLFD_REVENTS, (short) ready);
      readyCount += ready == 0 ? 0 : 1;
    }
    if (readyCount == 0 && call.deliverUnmaskedSignal()) {
      return -Errno.EINTR;
    }
    if (readyCount == 0 && !expireOrArmTimeout(call, timeoutNanos)) {
      for (int i = 0; i < count; i++) {
        OpenDescriptor file = OpenDescriptor.find(call, pollfds.getInt(SIZEOF_POLLFD * i));
        if (file != null) {
          wakeOnEvents(
              call, file.descriptor(), pollfds.getShort(SIZEOF_POLLFD * i + POLLFD_EVENTS));
        }
      }
      return WAIT;
    }
    Structs.write(call, call.argument(0), pollfds);
    return readyCount;
  }

  /** Returns the poll events that a descriptor reports. An open real file is always ready. */
  private static int readyEvents(Call call, int fd, int events) {
    OpenDescriptor file = OpenDescriptor.find(call, fd);
    if (file != null) {
      return file.descriptor().readyEvents(events);
    }
    return FdInfo.isOpenForIo(call, fd) ? events & (POLLIN | POLLOUT) : POLLNVAL;
  }

  // select(2).

  /** Implements select(2) and pselect(2). Like Linux, it writes the remaining time back. */
  private long select(Call call, long timeoutNanos) throws BadAddressException {
    long timeoutAddress = call.argument(4);
    if (timeoutAddress != 0 && timeoutNanos < 0) {
      return -Errno.EINVAL;
    }
    if (!call.isRetry()) {
      call.saveState(now.getAsLong());
    }
    long elapsedNanos = call.savedState() instanceof Long begin ? now.getAsLong() - begin : 0;
    long result = scanFdSets(call, timeoutNanos);
    if (result != WAIT && timeoutAddress != 0) {
      long remainingNanos = call.isTimedOut() ? 0 : Math.max(timeoutNanos - elapsedNanos, 0);
      call.write(
          timeoutAddress,
          call.syscall() == SELECT
              ? TimeStructs.timeval(remainingNanos)
              : TimeStructs.timespec(remainingNanos));
    }
    return result;
  }

  /**
   * Writes back the ready sets of select(2). Returns the ready count, {@code WAIT} or a negated
   * errno.
   */
  private static long scanFdSets(Call call, long timeoutNanos) throws BadAddressException {
    int count = (int) call.argument(0);
    if (count < 0 || count > MAX_SELECT_FDS) {
      return -Errno.EINVAL;
    }
    int length = (count + Long.SIZE - 1) / Long.SIZE * Long.BYTES;
    BitSet[] readySets = new BitSet[FD_SET_EVENTS.length];
    int readyCount = 0;
    for (int i = 0; i < FD_SET_EVENTS.length; i++) {
      readySets[i] = new BitSet();
      BitSet requested = readFdSet(call, i, length, count);
      for (int fd : requested.stream().toArray()) {
        int ready = readyEvents(call, fd, FD_SET_EVENTS[i]);
        if (ready == POLLNVAL) {
          return -Errno.EBADF;
        }
        if ((ready & FD_SET_EVENTS[i]) != 0) {
          readySets[i].set(fd);
          readyCount++;
        }
      }
    }
    if (readyCount == 0 && call.deliverUnmaskedSignal()) {
      return -Errno.EINTR;
    }
    if (readyCount == 0 && !expireOrArmTimeout(call, timeoutNanos)) {
      for (int i = 0; i < FD_SET_EVENTS.length; i++) {
        for (int fd : readFdSet(call, i, length, count).stream().toArray()) {
          OpenDescriptor file = OpenDescriptor.find(call, fd);
          if (file != null) {
            wakeOnEvents(call, file.descriptor(), FD_SET_EVENTS[i]);
          }
        }
      }
      return WAIT;
    }
    for (int i = 0; i < FD_SET_EVENTS.length; i++) {
      if (call.argument(1 + i) != 0) {
        ByteBuffer bits = Structs.allocate(length);
        bits.put(readySets[i].toByteArray());
        Structs.write(call, call.argument(1 + i), bits);
      }
    }
    return readyCount;
  }

  /** Reads select(2)'s readfds, writefds or exceptfds, for a {@code setIndex} of 0, 1 or 2. */
  private static BitSet readFdSet(Call call, int setIndex, int sizeBytes, int nfds)
      throws BadAddressException {
    long address = call.argument(1 + setIndex);
    BitSet requested = address == 0 ? new BitSet() : BitSet.valueOf(call.read(address, sizeBytes));
    requested.clear(nfds, Math.max(nfds, requested.length()));
    return requested;
  }
}

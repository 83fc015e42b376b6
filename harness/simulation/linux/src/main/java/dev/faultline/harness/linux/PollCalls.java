package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Fcntl.F_GETFL;
import static dev.faultline.harness.linux.abi.Poll.EPOLL_CLOEXEC;
import static dev.faultline.harness.linux.abi.Poll.EPOLL_CTL_DEL;
import static dev.faultline.harness.linux.abi.Poll.POLLERR;
import static dev.faultline.harness.linux.abi.Poll.POLLFD_EVENTS;
import static dev.faultline.harness.linux.abi.Poll.POLLFD_REVENTS;
import static dev.faultline.harness.linux.abi.Poll.POLLHUP;
import static dev.faultline.harness.linux.abi.Poll.POLLIN;
import static dev.faultline.harness.linux.abi.Poll.POLLNVAL;
import static dev.faultline.harness.linux.abi.Poll.POLLOUT;
import static dev.faultline.harness.linux.abi.Poll.POLLPRI;
import static dev.faultline.harness.linux.abi.Poll.SIZEOF_EPOLL_EVENT;
import static dev.faultline.harness.linux.abi.Poll.SIZEOF_POLLFD;
import static dev.faultline.harness.linux.abi.SystemCall.*;

import dev.faultline.harness.unmodified.descriptors.Descriptor;
import dev.faultline.harness.unmodified.descriptors.Errno;
import dev.faultline.harness.unmodified.descriptors.EventChoice;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Answers the calls by which programs wait for many files: epoll, poll and select. */
final class PollCalls implements SyscallHandler {

  /**
   * How late the end of a timeout is noticed. Programs round down what they wait for to
   * milliseconds, and would look once more for what is left.
   */
  private static final long OVERRUN_NANOS = 900_000;

  private static final int MOST_EVENTS = 1 << 16;
  private static final int MOST_SELECTED = 1 << 16;

  /** What select(2) means by reading, writing and exceptions. */
  private static final int[] SETS = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};

  private final LongSupplier now;

  /** Makes them; {@code now} tells the time of the world. */
  PollCalls(LongSupplier now) {
    this.now = now;
  }

  @Override
  public long answer(Call call) throws BadAddressException {
    return switch (call.kind()) {
      case EPOLL_CREATE -> (int) call.argument(0) <= 0 ? -Errno.EINVAL : make(call, 0);
      case EPOLL_CREATE1 ->
          (call.argument(0) & ~EPOLL_CLOEXEC) != 0 ? -Errno.EINVAL : make(call, call.argument(0));
      case EPOLL_CTL -> control(call);
      case EPOLL_WAIT, EPOLL_PWAIT -> {
        long timeoutNanos = millis((int) call.argument(3));
        yield choose(call, timeoutNanos <= 0 ? timeoutNanos : timeoutNanos + OVERRUN_NANOS);
      }
      case EPOLL_PWAIT2 -> choose(call, spec(call, call.argument(3)));
      case POLL -> poll(call, millis((int) call.argument(2)));
      case PPOLL -> poll(call, spec(call, call.argument(2)));
      case SELECT ->
          selectWithin(
              call, call.argument(4) == 0 ? -1 : TimeStructs.readValue(call, call.argument(4)));
      case PSELECT6 -> selectWithin(call, spec(call, call.argument(4)));
      default -> -Errno.ENOSYS;
    };
  }

  private static long millis(int timeout) {
    return timeout < 0 ? -1 : TimeUnit.MILLISECONDS.toNanos(timeout);
  }

  private static long spec(Call call, long address) throws BadAddressException {
    return address == 0 ? -1 : TimeStructs.readSpec(call, address);
  }

  /**
   * Returns where the signals are that a call holds back while it waits, in place of those that the
   * thread always does; 0 for nowhere.
   */
  private static long mask(Call call) throws BadAddressException {
    return switch (call.kind()) {
      case PPOLL -> call.argument(3);
      case EPOLL_PWAIT, EPOLL_PWAIT2 -> call.argument(4);
      case PSELECT6 -> call.argument(5) == 0 ? 0 : Structs.readLong(call, call.argument(5));
      default -> 0;
    };
  }

  /** Tells whether a signal has come that only this wait lets in. */
  private static boolean isInterrupted(Call call) throws BadAddressException {
    long mask = mask(call);
    return mask != 0 && call.letIn(Structs.readLong(call, mask));
  }

  /** Tells whether a call that found nothing is over; else it waits, for the timeout at most. */
  private static boolean isOver(Call call, long timeoutNanos) {
    if (call.isLate() || timeoutNanos == 0) {
      return true;
    }
    if (timeoutNanos > 0 && !call.hasWaited()) {
      call.waitFor(timeoutNanos);
    }
    return false;
  }

  private static void watch(Call call, Descriptor on, int events) {
    if (!call.hasWaited()) {
      Descriptor.Watcher watcher = OpenDescriptor.waker(call, events);
      on.watch(watcher);
      call.atEnd(() -> on.leave(watcher));
    }
  }

  // epoll(7).

  private static long make(Call call, long flags) {
    return OpenDescriptor.open(call, new EventChoice(call.process().home()), flags);
  }

  private static long control(Call call) throws BadAddressException {
    OpenDescriptor file = OpenDescriptor.of(call);
    int operation = (int) call.argument(1);
    int number = (int) call.argument(2);
    OpenDescriptor on = OpenDescriptor.find(call, number);
    if (file == null) {
      return -Errno.EBADF;
    }
    if (on == null) {
      return number < 0 || number >= FdTable.FIRST ? -Errno.EBADF : -Errno.EPERM;
    }
    if (!(file.what() instanceof EventChoice choice) || choice.equals(on.what())) {
      return -Errno.EINVAL;
    }
    if (operation == EPOLL_CTL_DEL) {
      return choice.control(operation, number, on.what(), 0, 0);
    }
    ByteBuffer event = Structs.read(call, call.argument(3), SIZEOF_EPOLL_EVENT);
    return choice.control(operation, number, on.what(), event.getInt(), event.getLong());
  }

  private static long choose(Call call, long timeoutNanos) throws BadAddressException {
    OpenDescriptor file = OpenDescriptor.of(call);
    int most = (int) call.argument(2);
    if (file == null) {
      return -Errno.EBADF;
    }
    if (!(file.what() instanceof EventChoice choice) || most <= 0) {
      return -Errno.EINVAL;
    }
    call.process().hasAsked((int) call.argument(0), choice);
    int count = list(call, choice, Math.min(most, MOST_EVENTS));
    if (count == 0 && isInterrupted(call)) {
      return -Errno.EINTR;
    }
    return count == 0 && !isOver(call, timeoutNanos) ? file.await(call, POLLIN, 0) : count;
  }

  private static int list(Call call, EventChoice choice, int most) throws BadAddressException {
    byte[] told = new byte[SIZEOF_EPOLL_EVENT * most];
    ByteBuffer events = Structs.of(told);
    int count =
        choice.list(
            most,
            (number, data, ready) -> {
              events.putInt(ready).putLong(data);
              if (call.process().isGo()) {
                call.process().quickFiles().use(number);
              }
            });
    call.write(call.argument(1), Arrays.copyOf(told, SIZEOF_EPOLL_EVENT * count));
    return count;
  }

  // poll(2).

  private static long poll(Call call, long timeoutNanos) throws BadAddressException {
    int count = (int) call.argument(1);
    if (count < 0 || count > FdTable.END) {
      return -Errno.EINVAL;
    }
    ByteBuffer files = Structs.read(call, call.argument(0), SIZEOF_POLLFD * count);
    int found = 0;
    for (int i = 0; i < count; i++) {
      int number = files.getInt(SIZEOF_POLLFD * i);
      int events = files.getShort(SIZEOF_POLLFD * i + POLLFD_EVENTS);
      int ready = number < 0 ? 0 : ready(call, number, events);
      files.putShort(SIZEOF_POLLFD * i + POLLFD_REVENTS, (short) ready);
      found += ready == 0 ? 0 : 1;
    }
    if (found == 0 && isInterrupted(call)) {
      return -Errno.EINTR;
    }
    if (found == 0 && !isOver(call, timeoutNanos)) {
      for (int i = 0; i < count; i++) {
        OpenDescriptor file = OpenDescriptor.find(call, files.getInt(SIZEOF_POLLFD * i));
        if (file != null) {
          watch(call, file.what(), files.getShort(SIZEOF_POLLFD * i + POLLFD_EVENTS));
        }
      }
      return WAIT;
    }
    Structs.write(call, call.argument(0), files);
    return found;
  }

  /** Returns which events a file has. One of the disk is always ready. */
  private static int ready(Call call, int number, int events) {
    OpenDescriptor file = OpenDescriptor.find(call, number);
    if (file != null) {
      return file.what().ready(events);
    }
    boolean isOpen = number < FdTable.FIRST && call.ask(FCNTL, number, F_GETFL) >= 0;
    return isOpen ? events & (POLLIN | POLLOUT) : POLLNVAL;
  }

  // select(2).

  /** Also tells how much of the time is left. */
  private long selectWithin(Call call, long timeoutNanos) throws BadAddressException {
    long at = call.argument(4);
    if (at != 0 && timeoutNanos < 0) {
      return -Errno.EINVAL;
    }
    if (!call.hasWaited()) {
      call.keep(now.getAsLong());
    }
    long passed = call.kept() instanceof Long begin ? now.getAsLong() - begin : 0;
    long answer = select(call, timeoutNanos);
    if (answer != WAIT && at != 0) {
      long left = call.isLate() ? 0 : Math.max(timeoutNanos - passed, 0);
      call.write(at, call.kind() == SELECT ? TimeStructs.value(left) : TimeStructs.spec(left));
    }
    return answer;
  }

  private static long select(Call call, long timeoutNanos) throws BadAddressException {
    int count = (int) call.argument(0);
    if (count < 0 || count > MOST_SELECTED) {
      return -Errno.EINVAL;
    }
    int length = (count + Long.SIZE - 1) / Long.SIZE * Long.BYTES;
    BitSet[] found = new BitSet[SETS.length];
    int sum = 0;
    for (int i = 0; i < SETS.length; i++) {
      found[i] = new BitSet();
      BitSet asked = asked(call, i, length, count);
      for (int number : asked.stream().toArray()) {
        int ready = ready(call, number, SETS[i]);
        if (ready == POLLNVAL) {
          return -Errno.EBADF;
        }
        if ((ready & SETS[i]) != 0) {
          found[i].set(number);
          sum++;
        }
      }
    }
    if (sum == 0 && isInterrupted(call)) {
      return -Errno.EINTR;
    }
    if (sum == 0 && !isOver(call, timeoutNanos)) {
      for (int i = 0; i < SETS.length; i++) {
        for (int number : asked(call, i, length, count).stream().toArray()) {
          OpenDescriptor file = OpenDescriptor.find(call, number);
          if (file != null) {
            watch(call, file.what(), SETS[i]);
          }
        }
      }
      return WAIT;
    }
    for (int i = 0; i < SETS.length; i++) {
      if (call.argument(1 + i) != 0) {
        ByteBuffer bits = Structs.room(length);
        bits.put(found[i].toByteArray());
        Structs.write(call, call.argument(1 + i), bits);
      }
    }
    return sum;
  }

  private static BitSet asked(Call call, int set, int length, int count)
      throws BadAddressException {
    long address = call.argument(1 + set);
    BitSet asked = address == 0 ? new BitSet() : BitSet.valueOf(call.read(address, length));
    asked.clear(count, Math.max(count, asked.length()));
    return asked;
  }
}

package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Futex.FUTEX_BITSET_MATCH_ANY;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_CLOCK_REALTIME;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_CMP_REQUEUE;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_CMP_REQUEUE_PI;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_LOCK_PI;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_LOCK_PI2;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_OP_ADD;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_OP_ANDN;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_OP_CMP_EQ;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_OP_CMP_GE;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_OP_CMP_GT;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_OP_CMP_LE;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_OP_CMP_LT;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_OP_CMP_NE;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_OP_OR;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_OP_SET;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_OP_XOR;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_PRIVATE_FLAG;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_REQUEUE;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_TRYLOCK_PI;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_UNLOCK_PI;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_WAIT;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_WAIT_BITSET;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_WAIT_REQUEUE_PI;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_WAKE;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_WAKE_BITSET;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_WAKE_OP;
import static dev.faultline.harness.linux.abi.Time.CLOCK_MONOTONIC;

import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import dev.faultline.harness.linux.trace.TimeStructs;
import dev.faultline.harness.simulation.kernel.Errno;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Implements futex(2) entirely in the simulator. Waiters are woken in FIFO order.
 *
 * <p>The arguments are {@code (uaddr, futex_op, val, timeout or val2, uaddr2, val3)}.
 * Priority-inheritance operations such as FUTEX_LOCK_PI fail with ENOSYS, as on a kernel built
 * without them.
 *
 * <p>A Go program's FUTEX_WAKE_PRIVATE usually makes no system call: {@code go_futex} in {@code
 * page.s} queues it and returns 1, and {@link #wake} applies it at the thread's next ptrace stop.
 */
final class Futexes implements SyscallHandler {

  /**
   * How much a timeout of Go's idle sysmon thread may be extended. See {@link
   * LinuxThread#withSlack}.
   */
  private static final long SYSMON_SLACK_NANOS = Duration.ofMillis(50).toNanos();

  private static final class Waiter {

    final Call call;
    final int bitset;
    FutexWord word;
    boolean isWoken;

    Waiter(Call call, int bitset, FutexWord word) {
      this.call = call;
      this.bitset = bitset;
      this.word = word;
    }
  }

  private final LongSupplier now;

  /** The wait queue of each futex, oldest waiter first. */
  private final Map<FutexWord.QueueKey, List<Waiter>> waiters = new LinkedHashMap<>();

  /** Creates the handler. {@code now} supplies the simulation time. */
  Futexes(LongSupplier now) {
    this.now = now;
  }

  @Override
  public long handle(Call call) throws BadAddressException {
    int operation = (int) call.argument(1);
    FutexWord word = futexWordAtArgument(call, 0);
    int maxWoken = (int) call.argument(2);
    int command = operation & ~(FUTEX_PRIVATE_FLAG | FUTEX_CLOCK_REALTIME);
    boolean usesUaddr2 =
        command == FUTEX_REQUEUE || command == FUTEX_CMP_REQUEUE || command == FUTEX_WAKE_OP;
    boolean wakes = usesUaddr2 || command == FUTEX_WAKE || command == FUTEX_WAKE_BITSET;
    if (wakes && (operation & FUTEX_CLOCK_REALTIME) != 0) {
      return -Errno.ENOSYS;
    }
    if ((call.argument(0) & 3) != 0 || (usesUaddr2 && (call.argument(4) & 3) != 0)) {
      return -Errno.EINVAL;
    }
    return switch (command) {
      case FUTEX_WAIT -> futexWait(call, word, FUTEX_BITSET_MATCH_ANY, operation);
      case FUTEX_WAIT_BITSET -> futexWait(call, word, (int) call.argument(5), operation);
      case FUTEX_WAKE -> futexWake(word, maxWoken, FUTEX_BITSET_MATCH_ANY);
      case FUTEX_WAKE_BITSET -> {
        int bitset = (int) call.argument(5);
        yield bitset == 0 ? -Errno.EINVAL : futexWake(word, maxWoken, bitset);
      }
      case FUTEX_REQUEUE -> futexRequeue(call, word);
      case FUTEX_CMP_REQUEUE ->
          readWord(call, call.argument(0)) == (int) call.argument(5)
              ? futexRequeue(call, word)
              : -Errno.EAGAIN;
      case FUTEX_WAKE_OP -> futexWakeOp(call, word);
      case FUTEX_LOCK_PI,
          FUTEX_UNLOCK_PI,
          FUTEX_TRYLOCK_PI,
          FUTEX_WAIT_REQUEUE_PI,
          FUTEX_CMP_REQUEUE_PI,
          FUTEX_LOCK_PI2 ->
          call.refuse("priority-inheritance futexes", Errno.ENOSYS);
      default -> -Errno.ENOSYS;
    };
  }

  private static FutexWord futexWordAtArgument(Call call, int argumentIndex) {
    return new FutexWord(
        (LinuxThread) call,
        call.argument(argumentIndex),
        (call.argument(1) & FUTEX_PRIVATE_FLAG) != 0);
  }

  private static int readWord(Call call, long address) throws BadAddressException {
    return Structs.readInt(call, address);
  }

  /**
   * Implements FUTEX_WAIT, whose timeout is relative, and FUTEX_WAIT_BITSET, whose timeout is
   * absolute. Fails with EAGAIN unless the futex word equals {@code val}.
   */
  private long futexWait(Call call, FutexWord word, int bitset, int operation)
      throws BadAddressException {
    if (call.savedState() instanceof Waiter waiter) {
      return waiter.isWoken ? 0 : call.isTimedOut() ? -Errno.ETIMEDOUT : WAIT;
    }
    if (bitset == 0) {
      return -Errno.EINVAL;
    }
    long timeoutAddress = call.argument(3);
    if (timeoutAddress != 0) {
      long nanos = TimeStructs.readTimespec(call, timeoutAddress);
      if (nanos < 0) {
        return -Errno.EINVAL;
      }
      LinuxClock clock = call.process().clock();
      boolean isAbsolute =
          (operation & ~(FUTEX_PRIVATE_FLAG | FUTEX_CLOCK_REALTIME)) == FUTEX_WAIT_BITSET;

      long time = now.getAsLong();
      if (readWord(call, call.argument(0)) != (int) call.argument(2)) {
        return -Errno.EAGAIN;
      }
      if (isAbsolute && (operation & FUTEX_CLOCK_REALTIME) != 0) {
        call.setRealtimeDeadline(nanos);
      } else {
        long end =
            isAbsolute
                ? clock.deadlineAt(CLOCK_MONOTONIC, nanos, time)
                : clock.deadlineAfter(nanos, time);
        call.setDeadline(((LinuxThread) call).withSlack(end, SYSMON_SLACK_NANOS));
      }
    } else if (readWord(call, call.argument(0)) != (int) call.argument(2)) {
      return -Errno.EAGAIN;
    }
    Waiter waiter = new Waiter(call, bitset, word);
    waiters.computeIfAbsent(word.queueKey(), _ -> new ArrayList<>()).add(waiter);
    call.saveState(waiter);
    call.onCompletion(() -> dequeue(waiter));
    return WAIT;
  }

  private List<Waiter> waitersOn(FutexWord word) {
    List<Waiter> found = new ArrayList<>(waiters.getOrDefault(word.queueKey(), List.of()));
    found.removeIf(each -> !word.isSameAs(each.word));
    return found;
  }

  private void dequeue(Waiter waiter) {
    List<Waiter> queue = waiters.get(waiter.word.queueKey());
    if (queue != null) {
      queue.remove(waiter);
      if (queue.isEmpty()) {
        waiters.remove(waiter.word.queueKey());
      }
    }
  }

  /** Implements FUTEX_WAKE and FUTEX_WAKE_BITSET. Returns the number of waiters woken. */
  private int futexWake(FutexWord word, int maxWoken, int bitset) {
    int woken = 0;
    for (Waiter each : waitersOn(word)) {
      if (woken >= Math.max(maxWoken, 1)) { // Like Linux, wake one waiter even if val is 0.
        break;
      }
      if ((each.bitset & bitset) != 0) {
        dequeue(each);
        each.isWoken = true;
        each.call.wake();
        woken++;
      }
    }
    return woken;
  }

  /** Wakes all private and shared waiters at {@code address}, for CLONE_CHILD_CLEARTID. */
  void wakeAll(LinuxThread thread, long address) {
    wake(new FutexWord(thread, address, /* isPrivate= */ true), Integer.MAX_VALUE);
    wake(new FutexWord(thread, address, /* isPrivate= */ false), Integer.MAX_VALUE);
  }

  /** Performs a FUTEX_WAKE without a system call. */
  void wake(FutexWord word, int maxWoken) {
    futexWake(word, maxWoken, FUTEX_BITSET_MATCH_ANY);
  }

  /**
   * Implements FUTEX_REQUEUE, and FUTEX_CMP_REQUEUE after its comparison. Wakes up to {@code val}
   * waiters, moves up to {@code val2} others to {@code uaddr2}, and returns the sum.
   */
  private long futexRequeue(Call call, FutexWord word) {
    int maxWoken = (int) call.argument(2);
    int maxRequeued = (int) call.argument(3);
    if (maxWoken < 0 || maxRequeued < 0) {
      return -Errno.EINVAL;
    }
    int woken = maxWoken == 0 ? 0 : futexWake(word, maxWoken, FUTEX_BITSET_MATCH_ANY);
    FutexWord to = futexWordAtArgument(call, 4);
    int requeued = 0;
    for (Waiter each : waitersOn(word)) {
      if (requeued == maxRequeued) {
        break;
      }
      dequeue(each);
      each.word = to;
      waiters.computeIfAbsent(to.queueKey(), _ -> new ArrayList<>()).add(each);
      requeued++;
    }
    return (long) woken + requeued;
  }

  /**
   * Implements FUTEX_WAKE_OP. Updates the word at {@code uaddr2} and wakes up to {@code val}
   * waiters at {@code uaddr}. If the old value passes the comparison, also wakes up to {@code val2}
   * waiters at {@code uaddr2}.
   *
   * <p>From the top, {@code val3} holds FUTEX_OP_OPARG_SHIFT (1 bit), op (3), cmp (4), oparg (12)
   * and cmparg (12).
   */
  private long futexWakeOp(Call call, FutexWord word) throws BadAddressException {
    int encoded = (int) call.argument(5);
    int oparg = encoded << 8 >> 20;
    int cmparg = encoded << 20 >> 20;
    int op = encoded >>> 28 & 7;
    if (encoded < 0) {
      oparg = 1 << (oparg & 31);
    }
    int old = readWord(call, call.argument(4));
    int updated =
        switch (op) {
          case FUTEX_OP_SET -> oparg;
          case FUTEX_OP_ADD -> old + oparg;
          case FUTEX_OP_OR -> old | oparg;
          case FUTEX_OP_ANDN -> old & ~oparg;
          case FUTEX_OP_XOR -> old ^ oparg;
          default -> old;
        };
    if (op > FUTEX_OP_XOR) {
      return -Errno.ENOSYS;
    }
    call.write(call.argument(4), Structs.allocate(Integer.BYTES).putInt(updated).array());
    boolean comparisonHolds =
        switch (encoded >>> 24 & 15) {
          case FUTEX_OP_CMP_EQ -> old == cmparg;
          case FUTEX_OP_CMP_NE -> old != cmparg;
          case FUTEX_OP_CMP_LT -> old < cmparg;
          case FUTEX_OP_CMP_LE -> old <= cmparg;
          case FUTEX_OP_CMP_GT -> old > cmparg;
          case FUTEX_OP_CMP_GE -> old >= cmparg;
          default -> false;
        };
    int woken = futexWake(word, (int) call.argument(2), FUTEX_BITSET_MATCH_ANY);
    return comparisonHolds
        ? (long) woken
            + futexWake(
                futexWordAtArgument(call, 4), (int) call.argument(3), FUTEX_BITSET_MATCH_ANY)
        : woken;
  }
}

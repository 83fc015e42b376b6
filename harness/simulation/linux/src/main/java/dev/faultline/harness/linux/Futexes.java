package dev.faultline.harness.linux;

import static dev.faultline.harness.linux.abi.Futex.FUTEX_BITSET_MATCH_ANY;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_CLOCK_REALTIME;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_CMP_REQUEUE;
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
import static dev.faultline.harness.linux.abi.Futex.FUTEX_WAIT;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_WAIT_BITSET;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_WAKE;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_WAKE_BITSET;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_WAKE_OP;
import static dev.faultline.harness.linux.abi.Time.CLOCK_MONOTONIC;
import static dev.faultline.harness.linux.abi.Time.CLOCK_REALTIME;

import dev.faultline.harness.unmodified.descriptors.Errno;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Words in memory that threads wait at, by which programs make their locks; see futex(2). The
 * kernel knows nothing of them.
 *
 * <p>Those with priorities ({@code FUTEX_LOCK_PI}) are refused, as by a kernel without them.
 */
final class Futexes implements SyscallHandler {

  /** How late the end of a timeout may come that nothing depends on. */
  private static final long LATE_NANOS = Duration.ofMillis(50).toNanos();

  /** Where a word is: in the memory of a process, or in what the processes of a node share. */
  private record Place(LinuxNode node, int memory, long address) {

    /** As the compiler has it, but for a JVM that does not optimize much: it is asked each time. */
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Place place
          && address == place.address
          && memory == place.memory
          && node == place.node; // Test commands have a node each, and one place in common.
    }

    @Override
    public int hashCode() {
      return 31 * (31 * node.place() + memory) + Long.hashCode(address);
    }
  }

  private static final class Waiter {

    final Call call;
    final int mask;
    Place place;
    boolean isWoken;

    Waiter(Call call, int mask, Place place) {
      this.call = call;
      this.mask = mask;
      this.place = place;
    }
  }

  private final LongSupplier now;

  /** In the order in which they came. */
  private final Map<Place, List<Waiter>> waiters = new LinkedHashMap<>();

  /** Makes one without waiters; {@code now} tells the time of the world. */
  Futexes(LongSupplier now) {
    this.now = now;
  }

  @Override
  public long answer(Call call) throws BadAddressException {
    int operation = (int) call.argument(1);
    boolean isPrivate = (operation & FUTEX_PRIVATE_FLAG) != 0;
    Place place = place(call.process(), call.argument(0), isPrivate);
    int most = (int) call.argument(2);
    if ((call.argument(0) & 3) != 0) {
      return -Errno.EINVAL;
    }
    return switch (operation & ~(FUTEX_PRIVATE_FLAG | FUTEX_CLOCK_REALTIME)) {
      case FUTEX_WAIT -> await(call, place, FUTEX_BITSET_MATCH_ANY, operation);
      case FUTEX_WAIT_BITSET -> await(call, place, (int) call.argument(5), operation);
      case FUTEX_WAKE -> wake(place, most, FUTEX_BITSET_MATCH_ANY);
      case FUTEX_WAKE_BITSET -> {
        int mask = (int) call.argument(5);
        yield mask == 0 ? -Errno.EINVAL : wake(place, most, mask);
      }
      case FUTEX_REQUEUE -> move(call, place, isPrivate);
      case FUTEX_CMP_REQUEUE ->
          word(call, call.argument(0)) == (int) call.argument(5)
              ? move(call, place, isPrivate)
              : -Errno.EAGAIN;
      case FUTEX_WAKE_OP -> changeAndWake(call, place, isPrivate);
      default -> -Errno.ENOSYS;
    };
  }

  private static Place place(LinuxProcess process, long address, boolean isPrivate) {
    return new Place(process.home(), isPrivate ? process.memory() : 0, address);
  }

  private static int word(Call call, long address) throws BadAddressException {
    return ByteBuffer.wrap(call.read(address, Integer.BYTES))
        .order(ByteOrder.LITTLE_ENDIAN)
        .getInt();
  }

  private long await(Call call, Place place, int mask, int operation) throws BadAddressException {
    if (call.kept() instanceof Waiter waiter) {
      return waiter.isWoken ? 0 : call.isLate() ? -Errno.ETIMEDOUT : WAIT;
    }
    if (mask == 0) {
      return -Errno.EINVAL;
    }
    long limit = call.argument(3);
    if (limit != 0) {
      long nanos = TimeStructs.readSpec(call, limit);
      if (nanos < 0) {
        return -Errno.EINVAL;
      }
      LinuxClock clock = call.process().clock();
      boolean isAbsolute =
          (operation & ~(FUTEX_PRIVATE_FLAG | FUTEX_CLOCK_REALTIME)) == FUTEX_WAIT_BITSET;
      int number = (operation & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
      long time = now.getAsLong();
      if (word(call, call.argument(0)) != (int) call.argument(2)) {
        return -Errno.EAGAIN;
      }
      long end = isAbsolute ? clock.when(number, nanos, time) : clock.after(nanos, time);
      call.waitUntil(((LinuxThread) call).late(end, LATE_NANOS));
    } else if (word(call, call.argument(0)) != (int) call.argument(2)) {
      return -Errno.EAGAIN;
    }
    Waiter waiter = new Waiter(call, mask, place);
    waiters.computeIfAbsent(place, _ -> new ArrayList<>()).add(waiter);
    call.keep(waiter);
    call.atEnd(() -> leave(waiter));
    return WAIT;
  }

  private void leave(Waiter waiter) {
    List<Waiter> there = waiters.get(waiter.place);
    if (there != null) {
      there.remove(waiter);
      if (there.isEmpty()) {
        waiters.remove(waiter.place);
      }
    }
  }

  private int wake(Place place, int most, int mask) {
    int woken = 0;
    for (Waiter each : List.copyOf(waiters.getOrDefault(place, List.of()))) {
      if (woken >= Math.max(most, 1)) { // The kernel wakes one, too, if it is told none.
        break;
      }
      if ((each.mask & mask) != 0) {
        leave(each);
        each.isWoken = true;
        each.call.again();
        woken++;
      }
    }
    return woken;
  }

  /** Wakes all that wait at an address of a process, because a thread of it has ended. */
  void wakeAll(LinuxProcess process, long address) {
    wake(place(process, address, /* isPrivate= */ true), Integer.MAX_VALUE, FUTEX_BITSET_MATCH_ANY);
    wake(
        place(process, address, /* isPrivate= */ false), Integer.MAX_VALUE, FUTEX_BITSET_MATCH_ANY);
  }

  /** Wakes up to {@code most} threads of a process that wait at an address of its own memory. */
  void wakePrivate(LinuxProcess process, long address, int most) {
    wake(place(process, address, /* isPrivate= */ true), most, FUTEX_BITSET_MATCH_ANY);
  }

  /** Wakes some, and has others wait at the second address. */
  private long move(Call call, Place place, boolean isPrivate) {
    int most = (int) call.argument(2);
    int mostMoved = (int) call.argument(3);
    if (most < 0 || mostMoved < 0) {
      return -Errno.EINVAL;
    }
    int woken = most == 0 ? 0 : wake(place, most, FUTEX_BITSET_MATCH_ANY);
    Place to = place(call.process(), call.argument(4), isPrivate);
    int moved = 0;
    for (Waiter each : List.copyOf(waiters.getOrDefault(place, List.of()))) {
      if (moved == mostMoved) {
        break;
      }
      leave(each);
      each.place = to;
      waiters.computeIfAbsent(to, _ -> new ArrayList<>()).add(each);
      moved++;
    }
    return (long) woken + moved;
  }

  /** Changes the second word, and wakes there too if what it was compares as told. */
  private long changeAndWake(Call call, Place place, boolean isPrivate) throws BadAddressException {
    int told = (int) call.argument(5);
    int operand = told << 8 >> 20;
    int compared = told << 20 >> 20;
    int change = told >>> 28 & 7;
    if (told < 0) {
      operand = 1 << (operand & 31);
    }
    int old = word(call, call.argument(4));
    int changed =
        switch (change) {
          case FUTEX_OP_SET -> operand;
          case FUTEX_OP_ADD -> old + operand;
          case FUTEX_OP_OR -> old | operand;
          case FUTEX_OP_ANDN -> old & ~operand;
          case FUTEX_OP_XOR -> old ^ operand;
          default -> old;
        };
    if (change > FUTEX_OP_XOR) {
      return -Errno.ENOSYS;
    }
    call.write(
        call.argument(4),
        ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN).putInt(changed).array());
    boolean holds =
        switch (told >>> 24 & 15) {
          case FUTEX_OP_CMP_EQ -> old == compared;
          case FUTEX_OP_CMP_NE -> old != compared;
          case FUTEX_OP_CMP_LT -> old < compared;
          case FUTEX_OP_CMP_LE -> old <= compared;
          case FUTEX_OP_CMP_GT -> old > compared;
          case FUTEX_OP_CMP_GE -> old >= compared;
          default -> false;
        };
    int woken = wake(place, (int) call.argument(2), FUTEX_BITSET_MATCH_ANY);
    return holds
        ? (long) woken
            + wake(
                place(call.process(), call.argument(4), isPrivate),
                (int) call.argument(3),
                FUTEX_BITSET_MATCH_ANY)
        : woken;
  }
}

package dev.faultline.harness.linux.task;

import static dev.faultline.harness.linux.abi.Futex.FUTEX_OFFSET;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_OWNER_DIED;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_TID_MASK;
import static dev.faultline.harness.linux.abi.Futex.FUTEX_WAITERS;
import static dev.faultline.harness.linux.abi.Futex.LIST_OP_PENDING;
import static dev.faultline.harness.linux.abi.Futex.ROBUST_LIST_LIMIT;

import dev.faultline.harness.linux.trace.BadAddressException;
import dev.faultline.harness.linux.trace.Structs;
import java.util.ArrayList;
import java.util.List;

/**
 * Releases the robust mutexes of a dying thread, as the kernel's {@code exit_robust_list} does. The
 * kernel cannot, because the futex words hold virtual thread ids. See set_robust_list(2).
 */
final class RobustList {

  private RobustList() {}

  /**
   * Receives the address of a futex word. {@code isPending} is set if it is being locked or
   * unlocked.
   */
  private interface Visitor {
    void visit(long address, boolean isPending) throws BadAddressException;
  }

  /** A futex word that a thread holds while its process calls execve(2), and its value before. */
  record HeldFutex(LinuxThread thread, long address, int value, FutexWord word) {

    /** Restores the word after the call has failed. */
    void restore() {
      try {
        Structs.writeInt(thread, address, value);
      } catch (BadAddressException e) {
        throw new IllegalStateException(e);
      }
    }

    /** Wakes a waiter after the call has succeeded, and the kernel has released the word. */
    void wake(Futexes futexes) {
      if ((value & FUTEX_WAITERS) != 0) {
        futexes.wake(word, 1);
      }
    }
  }

  /**
   * Lets the kernel release the futexes that {@code process} holds, by writing host thread ids into
   * them. This precedes an execve(2): until it returns nobody knows whether it will succeed, and
   * afterwards the memory is gone. No other thread may run in between.
   */
  static List<HeldFutex> handToKernel(LinuxProcess process) {
    List<HeldFutex> held = new ArrayList<>();
    for (LinuxThread thread : process.threads()) {
      forEachFutexWord(
          thread,
          (address, _) -> {
            int value = Structs.readInt(thread, address);
            if ((value & FUTEX_TID_MASK) == thread.tid()) {
              Structs.writeInt(thread, address, (value & ~FUTEX_TID_MASK) | thread.tracee.tid());
              held.add(
                  new HeldFutex(
                      thread,
                      address,
                      value,
                      new FutexWord(thread, address, /* isPrivate= */ false).resolveLocation()));
            }
          });
    }
    return held;
  }

  /**
   * Marks each futex that {@code thread} holds with FUTEX_OWNER_DIED, and wakes one of its waiters.
   * The thread's memory must still exist.
   */
  static void release(LinuxThread thread, Futexes futexes) {
    forEachFutexWord(
        thread, (address, isPending) -> markOwnerDiedAndWake(thread, futexes, address, isPending));
  }

  private static void forEachFutexWord(LinuxThread thread, Visitor visitor) {
    long head = thread.tracee.robustList();
    if (head == 0) {
      return;
    }
    try {
      long offset = Structs.readLong(thread, head + FUTEX_OFFSET);
      long pending = readPointer(thread, head + LIST_OP_PENDING);
      long entry = readPointer(thread, head);
      for (int i = 0; entry != head && i < ROBUST_LIST_LIMIT; i++) {
        if (entry != pending) {
          visitor.visit(entry + offset, /* isPending= */ false);
        }
        entry = readPointer(thread, entry);
      }
      if (pending != 0) {
        visitor.visit(pending + offset, /* isPending= */ true);
      }
    } catch (BadAddressException _) {
      // The kernel also gives up on a corrupt list.
    }
  }

  /** Reads a list pointer without its lowest bit, which marks a priority-inheritance futex. */
  private static long readPointer(LinuxThread thread, long address) throws BadAddressException {
    return Structs.readLong(thread, address) & ~1L;
  }

  private static void markOwnerDiedAndWake(
      LinuxThread thread, Futexes futexes, long address, boolean isPending)
      throws BadAddressException {
    int value = Structs.readInt(thread, address);
    int owner = value & FUTEX_TID_MASK;
    boolean wakes = isPending && owner == 0; // It died between an unlock and the wake.
    if (owner == thread.tid()) {
      Structs.writeInt(thread, address, (value & FUTEX_WAITERS) | FUTEX_OWNER_DIED);
      wakes = (value & FUTEX_WAITERS) != 0;
    }
    if (wakes) {
      futexes.wake(new FutexWord(thread, address, /* isPrivate= */ false), 1);
    }
  }
}

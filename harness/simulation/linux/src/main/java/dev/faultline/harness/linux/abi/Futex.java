package dev.faultline.harness.linux.abi;

/** Constants of futex(2), from {@code <linux/futex.h>}. */
public final class Futex {

  // Operations.
  public static final int FUTEX_WAIT = 0;
  public static final int FUTEX_WAKE = 1;
  public static final int FUTEX_REQUEUE = 3;
  public static final int FUTEX_CMP_REQUEUE = 4;
  public static final int FUTEX_WAKE_OP = 5;
  public static final int FUTEX_WAIT_BITSET = 9;
  public static final int FUTEX_WAKE_BITSET = 10;

  // Flags that are combined with an operation.
  public static final int FUTEX_PRIVATE_FLAG = 128;
  public static final int FUTEX_CLOCK_REALTIME = 256;

  // The bitset that matches every waiter.
  public static final int FUTEX_BITSET_MATCH_ANY = -1;

  // Updates of FUTEX_WAKE_OP.
  public static final int FUTEX_OP_SET = 0;
  public static final int FUTEX_OP_ADD = 1;
  public static final int FUTEX_OP_OR = 2;
  public static final int FUTEX_OP_ANDN = 3;
  public static final int FUTEX_OP_XOR = 4;

  // Comparisons of FUTEX_WAKE_OP.
  public static final int FUTEX_OP_CMP_EQ = 0;
  public static final int FUTEX_OP_CMP_NE = 1;
  public static final int FUTEX_OP_CMP_LT = 2;
  public static final int FUTEX_OP_CMP_LE = 3;
  public static final int FUTEX_OP_CMP_GT = 4;
  public static final int FUTEX_OP_CMP_GE = 5;

  // The parts of a robust futex word. See set_robust_list(2).
  public static final int FUTEX_WAITERS = 0x80000000;
  public static final int FUTEX_OWNER_DIED = 0x40000000;
  public static final int FUTEX_TID_MASK = 0x3fffffff;

  // Member offsets of struct robust_list_head, and the most entries that the kernel visits.
  public static final int FUTEX_OFFSET = 8;
  public static final int LIST_OP_PENDING = 16;
  public static final int ROBUST_LIST_LIMIT = 2048;

  // Operations with priority inheritance.
  public static final int FUTEX_LOCK_PI = 6;
  public static final int FUTEX_UNLOCK_PI = 7;
  public static final int FUTEX_TRYLOCK_PI = 8;
  public static final int FUTEX_WAIT_REQUEUE_PI = 11;
  public static final int FUTEX_CMP_REQUEUE_PI = 12;
  public static final int FUTEX_LOCK_PI2 = 13;

  private Futex() {}
}

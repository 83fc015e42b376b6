package dev.faultline.checkers.linearizability.operations;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.StoredLabels;
import java.util.Set;

/** The ways in which the operations on one object can violate linearizability. */
public enum ObjectAnomaly implements Finding.Kind {
  /** The operations have no valid order, and no more specific kind applies. */
  NOT_LINEARIZABLE("Linearizability violation"),
  /** A register returned values that clients had written, but in no possible order. */
  IMPOSSIBLE_ORDER("Impossible order of values"),
  /** A read missed an acknowledged write. */
  STALE_READ("Stale read"),
  /** An acknowledged write is gone from every node, and no client saw its value again. */
  LOST_WRITE("Lost write"),
  /** An overwritten value came back and stayed. */
  REVIVED_VALUE("Resurrected value"),
  /** A newer value was read before an older one. */
  NONMONOTONIC_READ("Non-monotonic read"),
  /** Two operations replaced the same value, which was stored only once. */
  LOST_UPDATE("Lost update"),
  /** A compare-and-set failed although the register held the expected value. */
  FALSE_REFUSAL("Compare-and-set wrongly refused"),
  /** A client read the value of a failed write. */
  ABORTED_READ("Aborted read"),
  /** A client read a value before its write began. */
  FUTURE_READ("Read from the future"),
  /** A client read a value that no client wrote. */
  GARBAGE_READ("Garbage read"),
  /** A client acquired a lock or permit that was not available. */
  LOCK_NOT_FREE("Lock wrongly granted"),
  /** A client released a lock that it did not hold. */
  LOCK_NOT_HELD("Invalid lock release"),
  /** Two clients received the same ID. */
  DUPLICATE_ID("Duplicate ID"),
  /** A read of a set missed an element that had been added or read. */
  MISSING_ELEMENT("Missing element"),
  /** A read of a set returned an element twice. */
  DUPLICATE_ELEMENT("Duplicate element"),
  /** Two reads of a set each missed an element that the other saw. */
  LONG_FORK("Long fork"),
  /** A value was dequeued more often than it was enqueued. */
  DUPLICATE_DELIVERY("Duplicate delivery"),
  /** A value was dequeued while an earlier one was still in the queue. */
  OUT_OF_ORDER_DELIVERY("Out-of-order delivery"),
  /** A queue that held a value was reported as empty. */
  NOT_EMPTY("Queue wrongly empty"),
  /** An enqueued value was never delivered, although the queue was drained. */
  LOST_MESSAGE("Lost message"),
  /** An account was overdrawn. */
  OVERDRAFT("Negative balance"),
  /** The sum of all balances changed. */
  WRONG_TOTAL("Wrong total balance"),
  /** A counter returned less than had been added. */
  COUNT_TOO_LOW("Counter too low"),
  /** A counter returned more than can have been added. */
  COUNT_TOO_HIGH("Counter too high");

  /** The kinds that show a lost or stale write. */
  public static final Set<ObjectAnomaly> LOSSES =
      Set.of(
          STALE_READ,
          LOST_WRITE,
          LOST_UPDATE,
          REVIVED_VALUE,
          NONMONOTONIC_READ,
          MISSING_ELEMENT,
          NOT_EMPTY,
          LOST_MESSAGE);

  private final String title;

  ObjectAnomaly(String title) {
    this.title = title;
  }

  @Override
  public String word() {
    return StoredLabels.of(this);
  }

  @Override
  public String title() {
    return title;
  }
}

package dev.faultline.checkers.linearizability.search;

import dev.faultline.checkers.linearizability.operations.Operations;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The operations of one key as a sequence of invocation and completion events.
 *
 * <p>An operation that completes occupies a slot while it is in flight, so that a set of such
 * operations is a small bit set. Slots are reused after completion. Indeterminate operations are
 * only counted: those with equal calls form one class, whose members are used in invocation order.
 */
final class Timeline {

  final Operations operations;

  /** For each operation, its slot if it completes, or its class if it is indeterminate. */
  final int[] slotOrClass;

  final int slotCount;

  /** The members of each indeterminate class. */
  final int[][] classes;

  /** The call number that the members of each indeterminate class share. */
  final int[] classCalls;

  /** Operation indexes in event order, shifted left by one; the low bit marks a completion. */
  private final int[] events;

  Timeline(Operations operations) {
    this.operations = operations;
    slotOrClass = new int[operations.size()];
    events = operations.events();
    slotCount = assignSlots();
    Map<Integer, List<Integer>> byCall = new LinkedHashMap<>();
    for (int i = 0; i < slotOrClass.length; i++) {
      operations.limits().checkPeriodically(i);
      if (operations.isIndeterminate(i)) {
        byCall.computeIfAbsent(callNumber(i), _ -> new ArrayList<>()).add(i);
      }
    }
    classCalls = byCall.keySet().stream().mapToInt(call -> call).toArray();
    classes = new int[classCalls.length][];
    int number = 0;
    for (List<Integer> members : byCall.values()) {
      for (int member : members) {
        slotOrClass[member] = number;
      }
      classes[number++] = members.stream().mapToInt(member -> member).toArray();
    }
  }

  int eventCount() {
    return events.length;
  }

  int operationAt(int position) {
    return events[position] >> 1;
  }

  boolean isCompletion(int position) {
    return Operations.isCompletion(events[position]);
  }

  boolean isIndeterminate(int operation) {
    return operations.isIndeterminate(operation);
  }

  int callNumber(int operation) {
    return operations.call(operation);
  }

  int completionsBefore(int position) {
    int completions = 0;
    for (int i = 0; i < position; i++) {
      completions += events[i] & 1;
    }
    return completions;
  }

  long memoryBytes() {
    return (long) Integer.BYTES * (slotOrClass.length + events.length) + operations.columnBytes();
  }

  /** Assigns a slot to each operation that completes, and returns the number of slots needed. */
  private int assignSlots() {
    BitSet taken = new BitSet();
    int maxSlots = 0;
    for (int position = 0; position < events.length; position++) {
      operations.limits().checkPeriodically(position);
      int operation = operationAt(position);
      if (isCompletion(position)) {
        taken.clear(slotOrClass[operation]);
      } else if (!operations.isIndeterminate(operation)) {
        slotOrClass[operation] = taken.nextClearBit(0);
        taken.set(slotOrClass[operation]);
        maxSlots = Math.max(maxSlots, taken.length());
      }
    }
    return maxSlots;
  }
}

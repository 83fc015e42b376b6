package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Measures the harm to a register, since a key is invalid whether it loses one write or all. */
final class RegisterHarm {
  private RegisterHarm() {}

  /**
   * Counts the acknowledged writes that a later read missed, and the reads of values that no client
   * wrote. Both are lower bounds.
   *
   * @param operations those that did not fail, in the order of their invocations
   */
  static Map<ObjectAnomaly, Long> count(Model<?> model, List<TimedOperation> operations) {
    Map<Object, Integer> writtenUntil = new HashMap<>();
    writtenUntil.put(model.initial(), -1);
    for (TimedOperation each : operations) {
      Json value = each.access(model).leaves();
      if (value != null) {
        writtenUntil.merge(value, each.completion(), Math::max);
      }
    }
    // For each read, by when the oldest value was written that it or a later read returned.
    NavigableMap<Integer, Integer> oldestFrom = new TreeMap<>();
    int oldest = Integer.MAX_VALUE;
    long garbage = 0;
    long missed = 0;
    for (TimedOperation each : operations.reversed()) {
      RegisterAccess access = each.access(model);
      if (each.isIndeterminate()) {
        continue;
      }
      Map.Entry<Integer, Integer> later = oldestFrom.higherEntry(each.completion());
      missed +=
          access.leaves() != null && later != null && later.getValue() < each.invocation() ? 1 : 0;
      Json value = access.needs();
      if (value != null) {
        garbage += writtenUntil.containsKey(value) ? 0 : 1;
        oldest = Math.min(oldest, writtenUntil.getOrDefault(value, oldest));
        oldestFrom.put(each.invocation(), oldest);
      }
    }
    return Map.of(ObjectAnomaly.LOST_WRITE, missed, ObjectAnomaly.GARBAGE_READ, garbage);
  }
}

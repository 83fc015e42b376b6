package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.json.Json;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The position of a call in an object's sequence of numbered updates, as revealed by a revision,
 * version or token in its result. Update n has position 2n, and the interval between it and the
 * next update has position 2n + 1.
 *
 * @param earliest the earliest possible position
 * @param latest the latest possible position; equal to {@code earliest} if the position is known
 *     exactly
 * @param isUpdate whether the call is known to be the one update with this number
 * @param knownValues the values known to be present directly after the call, by key
 */
record ChangePosition(long earliest, long latest, boolean isUpdate, Map<Json, Json> knownValues) {

  /**
   * The maximum magnitude of a sequence number. Larger ones are ignored, because doubling them
   * could overflow.
   */
  private static final long MAX_NUMBER = 1L << 61;

  /**
   * Returns the position of update {@code number} itself, or null if the number is out of range.
   */
  public static @Nullable ChangePosition change(long number, Map<Json, Json> knownValues) {
    return of(number, 0, 0, true, knownValues);
  }

  /**
   * Returns the position of a call between update {@code number} and the next update, or null if
   * the number is out of range.
   */
  public static @Nullable ChangePosition after(long number, Map<Json, Json> knownValues) {
    return of(number, 1, 1, false, knownValues);
  }

  /**
   * Returns the position of a call that either is update {@code number} or lies between it and the
   * next update, or null if the number is out of range.
   */
  public static @Nullable ChangePosition changeOrAfter(long number, Map<Json, Json> knownValues) {
    return of(number, 0, 1, false, knownValues);
  }

  private static @Nullable ChangePosition of(
      long number,
      int earliestOffset,
      int latestOffset,
      boolean isUpdate,
      Map<Json, Json> knownValues) {
    return number < -MAX_NUMBER || number > MAX_NUMBER
        ? null
        : new ChangePosition(
            2 * number + earliestOffset, 2 * number + latestOffset, isUpdate, knownValues);
  }
}

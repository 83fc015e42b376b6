package dev.faultline.checkers.history;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The times of a file that were converted from seconds. Those that differ by less than a nanosecond
 * may become equal, which makes consecutive operations concurrent and can hide a violation.
 */
final class FractionalTimes {

  private long[] nanos = new long[0];

  /** The fraction of a nanosecond that each time has lost. */
  private float[] remainders = new float[0];

  private int size;
  private boolean hasRemainders;

  /** Adds a time in nanoseconds, and returns its whole part. */
  long add(BigDecimal exact) {
    if (size == nanos.length) {
      nanos = Arrays.copyOf(nanos, 2 * size + 16);
      remainders = Arrays.copyOf(remainders, nanos.length);
    }
    long whole = exact.longValue();
    nanos[size] = whole;
    remainders[size] = exact.subtract(BigDecimal.valueOf(whole)).floatValue();
    hasRemainders |= remainders[size++] != 0;
    return whole;
  }

  /** Returns a doubt if different times in {@code files} have become equal. */
  static Optional<Doubt> doubt(List<FractionalTimes> files) {
    if (files.stream().noneMatch(file -> file.hasRemainders)) {
      return Optional.empty();
    }
    long[] sorted =
        files.stream().flatMapToLong(file -> Arrays.stream(file.nanos, 0, file.size)).toArray();
    Arrays.sort(sorted);
    Map<Long, Float> remainderByTie = new HashMap<>();
    for (int i = 1; i < sorted.length; i++) {
      if (sorted[i - 1] == sorted[i]) {
        remainderByTie.put(sorted[i], Float.NaN);
      }
    }
    for (FractionalTimes file : files) {
      for (int i = 0; i < file.size; i++) {
        Float other = remainderByTie.replace(file.nanos[i], file.remainders[i]);
        if (other != null && !other.isNaN() && other != file.remainders[i]) {
          return Optional.of(
              new Doubt(
                  "some times differ by less than a nanosecond; record them as integers",
                  /* ofValid= */ true));
        }
      }
    }
    return Optional.empty();
  }
}

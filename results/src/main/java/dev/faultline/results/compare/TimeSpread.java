package dev.faultline.results.compare;

import dev.faultline.results.text.NumberText;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A time over several occasions, and how far those lie apart. The times are null if it never ended.
 *
 * @param count on how many occasions it ended
 * @param never on how many it had not ended when the record did
 */
public record TimeSpread(
    int count,
    int never,
    @Nullable Long minNanos,
    @Nullable Long medianNanos,
    @Nullable Long maxNanos) {

  /** Returns the spread of {@code nanos}, beside which it did not end on {@code never}. */
  public static TimeSpread of(Collection<Long> nanos, int never) {
    List<Long> sorted = nanos.stream().sorted().toList();
    int size = sorted.size();
    if (size == 0) {
      return new TimeSpread(0, never, null, null, null);
    }
    long low = sorted.get((size - 1) / 2);
    long high = sorted.get(size / 2);
    return new TimeSpread(size, never, sorted.getFirst(), low + (high - low) / 2, sorted.getLast());
  }

  /** Returns how many occasions there were. */
  public int occasions() {
    return count + never;
  }

  /** Returns median, least, greatest and number: {@code 410 ms (12–912, n=6)}. */
  @Override
  public String toString() {
    if (minNanos == null || medianNanos == null || maxNanos == null) {
      return never == 0 ? "–" : "never (n=" + never + ")";
    }
    String middle = NumberText.duration(medianNanos);
    String most = never > 0 ? "never" : inUnitOf(middle, NumberText.duration(maxNanos));
    return occasions() == 1
        ? middle + " (n=1)"
        : "%s (%s–%s, n=%s)"
            .formatted(middle, inUnitOf(middle, NumberText.duration(minNanos)), most, occasions());
  }

  private static String inUnitOf(String middle, String span) {
    String unit = middle.substring(middle.lastIndexOf(' '));
    boolean same = span.endsWith(unit) && span.indexOf(' ') == span.lastIndexOf(' ');
    return same && !span.contains("min") ? span.substring(0, span.length() - unit.length()) : span;
  }
}

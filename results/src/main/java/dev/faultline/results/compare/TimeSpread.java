package dev.faultline.results.compare;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.faultline.checkers.Times;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The minimum, median and maximum of a duration, such as a recovery time, over several samples. The
 * times are null if no sample finished.
 *
 * @param count the number of samples that finished
 * @param unfinished the number of samples that had not finished by the end of the history
 */
public record TimeSpread(
    int count,
    @JsonProperty(value = "never", required = true) int unfinished,
    @Nullable Long minNanos,
    @Nullable Long medianNanos,
    @Nullable Long maxNanos) {

  /**
   * Returns the spread of the finished samples {@code nanos}, with {@code unfinished} additional
   * unfinished ones.
   */
  public static TimeSpread of(Collection<Long> nanos, int unfinished) {
    List<Long> sorted = nanos.stream().sorted().toList();
    int size = sorted.size();
    if (size == 0) {
      return new TimeSpread(0, unfinished, null, null, null);
    }
    long low = sorted.get((size - 1) / 2);
    long high = sorted.get(size / 2);
    return new TimeSpread(
        size, unfinished, sorted.getFirst(), low + (high - low) / 2, sorted.getLast());
  }

  /** Returns the total number of samples, finished or not. */
  public int sampleCount() {
    return count + unfinished;
  }

  /** Formats the median, minimum, maximum and number of samples: {@code 410 ms (12–912, n=6)}. */
  @Override
  public String toString() {
    if (minNanos == null || medianNanos == null || maxNanos == null) {
      return unfinished == 0 ? "–" : "never (n=" + unfinished + ")";
    }
    String median = Times.duration(medianNanos);
    String min = Times.duration(minNanos);
    String max = unfinished > 0 ? "never" : Times.duration(maxNanos);
    String unit = median.substring(median.lastIndexOf(' '));
    String range =
        hasUnit(min, unit) && hasUnit(max, unit)
            ? min.replace(unit, "") + "–" + max.replace(unit, "")
            : min + "–" + max;
    return "%s (%sn=%s)".formatted(median, sampleCount() == 1 ? "" : range + ", ", sampleCount());
  }

  /** Reports whether the formatted {@code duration} ends in {@code unit} and has no minutes. */
  private static boolean hasUnit(String duration, String unit) {
    return duration.endsWith(unit) && !duration.contains("min");
  }
}

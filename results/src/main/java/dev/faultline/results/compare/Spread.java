package dev.faultline.results.compare;

import dev.faultline.results.text.NumberText;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The minimum, median and maximum of a measurement over several runs.
 *
 * @param count the number of runs with a value, at least 1
 * @param median the median; for an even count, the mean of the two middle values
 */
public record Spread(int count, double min, double median, double max) {

  /** Returns the spread of {@code values}, or null if there are none. */
  public static @Nullable Spread of(Collection<Double> values) {
    if (values.isEmpty()) {
      return null;
    }
    List<Double> sorted = values.stream().sorted().toList();
    int size = sorted.size();
    return new Spread(
        size,
        sorted.getFirst(),
        (sorted.get((size - 1) / 2) + sorted.get(size / 2)) / 2,
        sorted.getLast());
  }

  /** Formats the median, minimum and maximum: {@code 398 (396–399)}. */
  @Override
  public String toString() {
    return count == 1
        ? formatValue(median)
        : formatValue(median) + " (" + formatValue(min) + "–" + formatValue(max) + ")";
  }

  private static String formatValue(double value) {
    return value == Math.rint(value)
        ? NumberText.count(Math.round(value))
        : NumberText.rounded(value);
  }
}

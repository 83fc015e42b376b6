package dev.faultline.results;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.faultline.checkers.faults.Availability;
import dev.faultline.checkers.faults.FaultWindow;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Statistics for the faults of one kind: how many took effect, and how quickly operations succeeded
 * afterwards.
 *
 * @param firstSuccessMedianNanos the median time from the end of a fault to the first successful
 *     operation that was invoked after it; null if there was none
 */
public record FaultAvailability(
    String fault,
    int effective,
    int skipped,
    int ineffective,
    @Nullable Long firstSuccessMedianNanos,
    @Nullable Long firstSuccessMaxNanos) {

  /** Returns the statistics for each kind of fault, in order of first occurrence. */
  public static List<FaultAvailability> of(List<Availability> faults) {
    return faults.stream()
        .collect(
            groupingBy(availability -> availability.window().fault(), LinkedHashMap::new, toList()))
        .entrySet()
        .stream()
        .map(kind -> of(kind.getKey(), kind.getValue()))
        .toList();
  }

  private static FaultAvailability of(String kind, List<Availability> faults) {
    // Only effective faults count towards the recovery times.
    List<Long> nanos =
        faults.stream()
            .filter(availability -> availability.window().effect() == FaultWindow.Effect.EFFECTIVE)
            .flatMapToLong(availability -> availability.nanosToFirstOk().stream())
            .sorted()
            .boxed()
            .toList();
    return new FaultAvailability(
        kind,
        count(faults, FaultWindow.Effect.EFFECTIVE),
        count(faults, FaultWindow.Effect.SKIPPED),
        count(faults, FaultWindow.Effect.INEFFECTIVE),
        nanos.isEmpty() ? null : nanos.get(nanos.size() / 2),
        nanos.isEmpty() ? null : nanos.getLast());
  }

  private static int count(List<Availability> faults, FaultWindow.Effect effect) {
    return (int)
        faults.stream().filter(availability -> availability.window().effect() == effect).count();
  }
}

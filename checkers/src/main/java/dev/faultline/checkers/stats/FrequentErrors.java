package dev.faultline.checkers.stats;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Finds the error that best explains why operations did not succeed. */
public final class FrequentErrors {

  private FrequentErrors() {}

  /**
   * Returns the errors of {@code events} that have the most frequent code, or empty if no event has
   * an error. Of equally frequent codes, the one that occurs first is chosen.
   */
  public static Optional<List<OperationError>> mostFrequent(History history, IntStream events) {
    Map<String, List<OperationError>> byCode = new LinkedHashMap<>();
    events.forEachOrdered(event -> {
      OperationError error = history.error(event);
      if (error != null) {
        byCode.computeIfAbsent(error.code(), unused -> new ArrayList<>()).add(error);
      }
    });
    return byCode.values().stream().max(Comparator.comparingInt(List::size));
  }
}

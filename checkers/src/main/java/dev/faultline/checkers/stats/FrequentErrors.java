package dev.faultline.checkers.stats;

import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Finds the error that best explains why operations did not succeed. */
public final class FrequentErrors {

  private static final int MAX_MESSAGE_LENGTH = 160;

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
        byCode.computeIfAbsent(error.code(), _ -> new ArrayList<>()).add(error);
      }
    });
    return byCode.values().stream().max(Comparator.comparingInt(List::size));
  }

  /**
   * Returns {@code separator} and the most frequent error of {@code events}; empty if none has one.
   */
  static String suffix(String separator, History history, IntStream events) {
    return mostFrequent(history, events)
        .map(errors ->
            String.format(
                Locale.ROOT,
                "%s%,d ended with %s",
                separator,
                errors.size(),
                describe(errors.getFirst())))
        .orElse("");
  }

  /** Returns the code of {@code error}, with the start of its message. */
  public static String describe(OperationError error) {
    // gRPC appends the internal state of its channel.
    String line =
        error
            .message()
            .lines()
            .findFirst()
            .orElse("")
            .replaceFirst(" (Name resolution delay |\\[(closed|buffered_nanos)=).*", "");
    return line.isBlank() || line.equals(error.code())
        ? error.code()
        : error.code()
            + " ("
            + line.substring(0, Math.min(line.length(), MAX_MESSAGE_LENGTH))
            + ")";
  }
}

package dev.faultline.checkers.history;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;

/**
 * Merges per-client histories into one. Events are ordered by their timestamps, which must come
 * from a single clock. Clients are named after their file.
 */
public final class ClientHistories {
  /** A greater time is already in nanoseconds since 1970. */
  private static final long MAX_UNSCALED_TIME = 4_200_000_000_000_000L;

  private ClientHistories() {}

  /**
   * Merges two or more histories that were read from files.
   *
   * @param ambiguity what the caller doubts about the set of files
   * @throws HistoryFormatException if a history has no timestamps
   */
  public static History merge(Map<Path, History> histories, Optional<Doubt> ambiguity)
      throws HistoryFormatException {
    Ambiguities ambiguities = new Ambiguities();
    ambiguity.ifPresent(ambiguities::add);
    List<LocatedEvent> events = new ArrayList<>();
    Map<Integer, String> names = new HashMap<>();
    LongSummaryStatistics starts = new LongSummaryStatistics();
    boolean isAnyInNanos = histories.values().stream().anyMatch(ClientHistories::isInNanos);
    for (Map.Entry<Path, History> entry : histories.entrySet()) {
      History history = EqualTimes.inClientOrder(entry.getValue()).orElse(entry.getValue());
      requireTimestamps(entry.getKey(), history);
      history.doubt().ifPresent(ambiguities::add);
      history.otherOrder().ifPresent(other -> ambiguities.add(new Doubt(other.where(), false)));
      long unit = 1;
      if (history.size() > 0) {
        long start = HistoryBuilder.recordedTime(history, 0);
        // One client's times may happen to be whole, where those of the others have fractions.
        boolean needsUnit = isAnyInNanos && !isInNanos(history) && start < MAX_UNSCALED_TIME;
        unit = needsUnit ? TimeScale.unitOfFraction(start) : 1;
        starts.accept(start * unit);
      }
      String file = String.valueOf(entry.getKey().getFileName()).replaceFirst("\\..*", "");
      Map<Integer, Integer> processes = new HashMap<>();
      for (int i = 0; i < history.size(); i++) {
        Event event = history.event(i).at(HistoryBuilder.recordedTime(history, i) * unit);
        if (!event.isNemesis()) {
          int client = history.clientOf(event.process());
          int process = processes.computeIfAbsent(event.process(), _ -> names.size());
          names.computeIfAbsent(process, _ -> history.clientName(client) + " of " + file);
          event = event.withProcess(process);
        }
        events.add(new LocatedEvent(event, i + 1, 1));
      }
    }
    if (starts.getMax() / TimeScale.MIN_UNIT_RATIO
        > Math.max(starts.getMin(), TimeScale.MIN_UNIX_SECONDS)) {
      ambiguities.add(
          new Doubt(
              "the files seem to use different clocks or units of time; declare a unit in a mapping",
              /* ofValid= */ true));
    }
    Map.Entry<Path, History> first = histories.entrySet().iterator().next();
    History merged =
        new EventOrderResolver(
                first.getKey(), events, false, names, ambiguities.strongest().orElse(null))
            .history(Optional.of(EventOrder.TIME));
    HistoryBuilder.setOrigin(
        merged,
        new Origin("", /* startsEmpty= */ false, isAnyInNanos),
        first.getValue().declaredModel());
    return merged;
  }

  private static boolean isInNanos(History history) {
    return history.origin().filter(Origin::hasFractionalTimes).isPresent();
  }

  private static void requireTimestamps(Path file, History history) throws HistoryFormatException {
    if (history.size() > 1 && HistoryBuilder.recordedTime(history, history.size() - 1) == 0) {
      throw new HistoryFormatException(
          file,
          "its events have no timestamps, so they cannot be ordered relative to those of other files",
          "record timestamps, or write all events to one file in the order in which they happen");
    }
  }
}

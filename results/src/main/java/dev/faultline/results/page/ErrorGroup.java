package dev.faultline.results.page;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.history.History;
import dev.faultline.checkers.history.OperationError;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * A group of client errors with the same code, outcome and definiteness.
 *
 * @param functions the number of errors by function, such as {@code read}
 * @param messages the first few distinct messages, with numbers elided
 * @param from the time of the first error, in microseconds on the run's clock
 * @param to the time of the last one
 */
record ErrorGroup(
    String code,
    String outcome,
    boolean definite,
    long count,
    Map<String, Long> functions,
    List<String> messages,
    long from,
    long to) {

  /** Matches the numbers and addresses that vary between messages of the same error. */
  private static final Pattern VARIABLE_PARTS = Pattern.compile("\\d+([.:]\\d+)*");

  /** Matches the call details that gRPC appends: {@code [closed=[], open=[[remote_addr=…]]]}. */
  private static final Pattern GRPC_CALL_DETAILS = Pattern.compile("\\s*\\[\\w+=.*");

  private static final int MAX_MESSAGES = 4;
  private static final int MAX_MESSAGE_LENGTH = 200;

  /** Returns the errors in {@code history}, the most frequent first. */
  static List<ErrorGroup> allIn(History history) {
    Map<List<Object>, List<Integer>> eventsByGroup = new LinkedHashMap<>();
    for (int i = 0; i < history.size(); i++) {
      OperationError error = history.process(i) == Event.NEMESIS ? null : history.error(i);
      if (error != null) {
        List<Object> kind = List.of(error.code(), history.type(i), error.definite());
        eventsByGroup.computeIfAbsent(kind, _ -> new ArrayList<>()).add(i);
      }
    }
    return eventsByGroup.values().stream()
        .map(events -> of(history, events))
        .sorted(Comparator.comparingLong(ErrorGroup::count).reversed())
        .toList();
  }

  private static ErrorGroup of(History history, List<Integer> eventIndexes) {
    List<OperationError> errors =
        eventIndexes.stream().map(history::error).filter(Objects::nonNull).toList();
    Map<String, Long> functions = new LinkedHashMap<>();
    eventIndexes.forEach(event -> functions.merge(history.f(event), 1L, Long::sum));
    return new ErrorGroup(
        errors.getFirst().code(),
        history.type(eventIndexes.getFirst()).word(),
        errors.getFirst().definite(),
        eventIndexes.size(),
        functions,
        errors.stream()
            .map(OperationError::message)
            .filter(message -> !message.isEmpty())
            .map(ErrorGroup::maskAndTruncate)
            .distinct()
            .limit(MAX_MESSAGES)
            .toList(),
        history.timeNanos(eventIndexes.getFirst()) / 1_000,
        history.timeNanos(eventIndexes.getLast()) / 1_000);
  }

  private static String maskAndTruncate(String message) {
    String normalized =
        VARIABLE_PARTS.matcher(GRPC_CALL_DETAILS.matcher(message).replaceFirst("")).replaceAll("…");
    return normalized.substring(0, Math.min(MAX_MESSAGE_LENGTH, normalized.length()));
  }
}

package dev.faultline.checkers;

import dev.faultline.checkers.history.EventType;
import dev.faultline.checkers.history.History;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Builds findings from the events of a history, and formats their clients and times. */
public record FindingFactory(History history) {

  /** Formats the time of {@code event}, or its position if the history has no timestamps. */
  public String timeOf(int event) {
    return history.hasTimes()
        ? Times.instant(history.timeNanos(event))
        : "#" + history.place(event);
  }

  /**
   * Returns the key of the operation that {@code event} belongs to, or an empty string if it has
   * none.
   */
  public String key(int event) {
    int invocation = history.type(event) == EventType.INVOKE ? event : history.counterpart(event);
    return Objects.requireNonNullElse(history.key(invocation), "");
  }

  /** Returns the name of the client of {@code event}, such as {@code client 3}. */
  public String client(int event) {
    return history.clientName(history.process(event));
  }

  /**
   * Returns a violation whose headline consists of the title of {@code kind}, the sentence and the
   * key.
   *
   * @param key the lock or election concerned; empty if it has no name
   * @param explanation supplies the sentence; if it throws, the finding reports that error instead
   * @param events one event of each operation in the evidence, ending with the operation that has
   *     the impossible result; negative indexes are ignored
   */
  public Finding violation(
      Finding.Kind kind, String key, Supplier<String> explanation, int... events) {
    String sentence = Explanations.sentence(explanation);
    String claim = kind.headline(key.isEmpty() ? sentence : sentence + " (key " + key + ")");
    return finding(kind, key, claim, events);
  }

  /** Like {@link #violation}, for a {@code claim} that is already a whole headline. */
  public Finding finding(Finding.Kind kind, String key, String claim, int... events) {
    List<Integer> evidence =
        Arrays.stream(events)
            .filter(event -> event >= 0)
            .flatMap(event -> IntStream.of(event, history.counterpart(event)))
            .filter(event -> event >= 0)
            .distinct()
            .sorted()
            .boxed()
            .toList();
    return new Finding(
            Finding.Severity.VIOLATION,
            kind,
            claim,
            key.isEmpty() ? null : key,
            evidence,
            List.of())
        .withImpossibleEvent(lastResult(events));
  }

  /** Returns the completion of the last of {@code events}, or its invocation if it has none. */
  private @Nullable Integer lastResult(int... events) {
    for (int i = events.length - 1; i >= 0; i--) {
      if (events[i] >= 0) {
        return Math.max(events[i], history.counterpart(events[i]));
      }
    }
    return null;
  }
}

package dev.faultline.checkers.history;

import dev.faultline.checkers.json.JsonReader.TextPosition;
import dev.faultline.checkers.json.SyntaxException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Streams the events of a JSON file: either one per line, as Faultline writes them, or {@linkplain
 * LineInput#nextObject in another layout}.
 *
 * <p>Malformed input is rejected with its position. An incomplete last line without a line feed, as
 * a killed writer leaves behind, is dropped.
 */
final class EventFile {

  @FunctionalInterface
  interface EventConsumer {

    /**
     * Accepts the event with the given index, which was parsed from {@code input}.
     *
     * @throws IllegalHistoryException if the event cannot follow the previous ones
     * @throws IOException if writing the consumer's output fails
     */
    void accept(int index, Event event, LineInput input) throws IOException;
  }

  /**
   * The properties of a file that are known after reading it.
   *
   * @param isTruncated whether the file is truncated
   * @param hasPartialTimes whether some events had no timestamp and inherited that of an earlier
   *     event
   * @param scale the unit of the timestamps
   * @param processNames the names of named processes, by number
   * @param ambiguity an ambiguity that may affect the verdict, or null
   */
  record Summary(
      boolean isTruncated,
      boolean hasPartialTimes,
      TimeScale scale,
      Map<Integer, String> processNames,
      @Nullable Doubt ambiguity) {}

  private static final String NOT_AN_EVENT_MESSAGE = "member \"process\" is missing";

  private final Path file;
  private final boolean isNdjson;
  private final EventConsumer consumer;
  private final EventParser parser;
  private int index;
  private long firstNanos;
  private boolean hasIncompleteLastLine;

  /**
   * The pending error for an object that is not an event. Such objects are accepted as run metadata
   * before the first event and after the last.
   */
  private @Nullable HistoryFormatException nonEventError;

  private EventFile(Path file, boolean isNdjson, FieldUsage usage, EventConsumer consumer) {
    this.file = file;
    this.isNdjson = isNdjson;
    this.consumer = consumer;
    this.parser = new EventParser(isNdjson, usage);
  }

  /**
   * Passes the events of {@code file}, plain or gzipped, to {@code consumer}.
   *
   * @param isNdjson whether each event is on its own line
   * @return the file's properties, or empty if {@code requireOrdered} is set and a timestamp
   *     decreases
   * @throws HistoryFormatException if the content is not a history
   * @throws IOException if reading fails, or the consumer fails to write
   */
  static Optional<Summary> read(
      Path file, boolean isNdjson, boolean requireOrdered, FieldUsage usage, EventConsumer consumer)
      throws IOException {
    try (HistoryInput in = HistoryReader.open(file)) {
      LineInput input = new LineInput(in);
      EventFile events = new EventFile(file, isNdjson, usage, consumer);
      while (isNdjson ? input.next() : input.nextObject(file)) {
        // Editors and shells leave blank lines.
        if (!input.isBlank() && !events.read(input, requireOrdered)) {
          return Optional.empty();
        }
      }
      if (events.nonEventError != null && events.index == 0) {
        throw events.nonEventError;
      }
      EventFactory eventFactory = events.parser.eventFactory();
      return Optional.of(
          new Summary(
              events.hasIncompleteLastLine || input.isTruncated() || in.isTruncated(),
              eventFactory.hasPartialTimes(),
              TimeScale.infer(events.firstNanos, eventFactory.timeNanos(), events.index),
              eventFactory.processNames(),
              eventFactory.ambiguity().orElse(null)));
    }
  }

  /**
   * Processes one object. Returns false if {@code requireOrdered} is set and its timestamp
   * decreases.
   */
  private boolean read(LineInput input, boolean requireOrdered) throws IOException {
    try {
      long before = parser.eventFactory().timeNanos();
      Event event = parser.parse(input.bytes(), input.length());
      if (event == null) {
        nonEventError =
            nonEventError != null
                ? nonEventError
                : input.malformed(
                    file, 1, 1, NOT_AN_EVENT_MESSAGE, EventFactory.REQUIRED_MEMBERS_HINT);
        return true;
      }
      if (nonEventError != null && index > 0) {
        throw nonEventError;
      }
      nonEventError = null;
      if (requireOrdered && event.timeNanos() < before) {
        return false;
      }
      consumer.accept(index, event, input);
      firstNanos = index == 0 ? event.timeNanos() : firstNanos;
      index = Math.incrementExact(index);
    } catch (SyntaxException e) {
      boolean isTorn = !input.isTerminated() && input.bytes()[0] == '{';
      if (e.hasRemedy() || !isTorn || parser.isClosed()) {
        throw input.malformed(file, e, remedy(input));
      }
      hasIncompleteLastLine = true;
    } catch (IllegalHistoryException e) {
      TextPosition position = parser.positionOf(e.member());
      throw input.malformed(file, position.line(), position.column(), e.problem(), e.remedy());
    } catch (ArithmeticException e) {
      throw input.malformed(
          file, 1, 1, "more than 2,147,483,647 events", "split the history by key");
    }
    return true;
  }

  /**
   * Returns the advice for a JSON syntax error. If the file does not start like JSON, it lists the
   * supported formats.
   */
  private String remedy(LineInput input) {
    if (!isNdjson) {
      return "each event must be a JSON object";
    }
    boolean foreign = index == 0 && input.bytes()[0] != '{';
    return foreign
        ? HistoryFormat.SUPPORTED_FORMATS_HINT
        : "each line of a history must be one JSON object";
  }
}

package dev.faultline.checkers.history;

import dev.faultline.checkers.json.JsonReader.Place;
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
  interface Taker {

    /**
     * Accepts the event with the given index, which was parsed from {@code piece}.
     *
     * @throws IllegalHistoryException if the event cannot follow the previous ones
     * @throws IOException if writing the consumer's output fails
     */
    void take(int index, Event event, LineInput piece) throws IOException;
  }

  /**
   * The properties of a file that are known after reading it.
   *
   * @param isCutOff whether the file is truncated
   * @param inventsTimes whether some events had no timestamp and inherited that of an earlier event
   * @param scale the unit of the timestamps
   * @param processNames the names of named processes, by number
   * @param doubt an ambiguity that may affect the verdict, or null
   */
  record End(
      boolean isCutOff,
      boolean inventsTimes,
      TimeScale scale,
      Map<Integer, String> processNames,
      @Nullable Doubt doubt) {}

  private static final String NO_EVENT = "member \"process\" is missing";

  private final Path file;
  private final boolean isInLines;
  private final Taker taker;
  private final EventParser parser;
  private int index;
  private long firstNanos;
  private boolean torn;

  /**
   * The pending error for an object that is not an event. Such objects are accepted as run metadata
   * before the first event and after the last.
   */
  private @Nullable HistoryFormatException odd;

  private EventFile(Path file, boolean isInLines, Map<String, Member> memberMapping, Taker taker) {
    this.file = file;
    this.isInLines = isInLines;
    this.taker = taker;
    this.parser = new EventParser(isInLines, memberMapping);
  }

  /**
   * Passes the events of {@code file}, plain or gzipped, to {@code taker}.
   *
   * @param isInLines whether each event is on its own line
   * @param memberMapping the user's mapping from member names to meanings
   * @return the file's properties, or empty if {@code onlyOrdered} is set and a timestamp decreases
   * @throws HistoryFormatException if the content is not a history
   * @throws IOException if reading fails, or the taker fails to write
   */
  static Optional<End> read(
      Path file,
      boolean isInLines,
      boolean onlyOrdered,
      Map<String, Member> memberMapping,
      Taker taker)
      throws IOException {
    try (HistoryInput in = HistoryReader.open(file)) {
      LineInput pieces = new LineInput(in);
      EventFile events = new EventFile(file, isInLines, memberMapping, taker);
      while (isInLines ? pieces.next() : pieces.nextObject(file)) {
        // Editors and shells leave blank lines.
        if (!pieces.isBlank() && !events.read(pieces, onlyOrdered)) {
          return Optional.empty();
        }
      }
      if (events.odd != null && events.index == 0) {
        throw events.odd;
      }
      EventMaker maker = events.parser.maker();
      return Optional.of(
          new End(
              events.torn || pieces.isCutOff() || in.isCutOff(),
              maker.inventsTimes(),
              TimeScale.of(events.firstNanos, maker.timeNanos(), events.index),
              maker.processNames(),
              maker.doubt().orElse(null)));
    }
  }

  /**
   * Processes one object. Returns false if {@code onlyOrdered} is set and its timestamp decreases.
   */
  private boolean read(LineInput piece, boolean onlyOrdered) throws IOException {
    try {
      long before = parser.maker().timeNanos();
      Event event = parser.parse(piece.bytes(), piece.length());
      if (event == null) {
        odd = odd != null ? odd : piece.malformed(file, 1, 1, NO_EVENT, EventMaker.REQUIRED);
        return true;
      }
      if (odd != null && index > 0) {
        throw odd;
      }
      odd = null;
      if (onlyOrdered && event.timeNanos() < before) {
        return false;
      }
      taker.take(index, event, piece);
      firstNanos = index == 0 ? event.timeNanos() : firstNanos;
      index = Math.incrementExact(index);
    } catch (SyntaxException e) {
      boolean isTorn = !piece.isTerminated() && piece.bytes()[0] == '{';
      if (e.hasRemedy() || !isTorn || parser.isClosed()) {
        throw piece.malformed(file, e, remedy(piece));
      }
      torn = true;
    } catch (IllegalHistoryException e) {
      Place place = parser.placeOf(e.member());
      throw piece.malformed(file, place.line(), place.column(), e.problem(), e.remedy());
    } catch (ArithmeticException e) {
      throw piece.malformed(
          file, 1, 1, "more than 2,147,483,647 events", "split the history by key");
    }
    return true;
  }

  /**
   * Returns the advice for a JSON syntax error. If the file does not start like JSON, it lists the
   * supported formats.
   */
  private String remedy(LineInput piece) {
    if (!isInLines) {
      return "each event must be a JSON object";
    }
    boolean foreign = index == 0 && piece.bytes()[0] != '{';
    return foreign ? HistoryFormat.KNOWN : "each line of a history must be one JSON object";
  }
}

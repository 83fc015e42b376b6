package dev.faultline.checkers.history;

import dev.faultline.checkers.json.JsonReader.Place;
import dev.faultline.checkers.json.SyntaxException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A file with events in JSON, read one by one: each on a line, as this project writes them, or
 * {@linkplain LineInput#nextObject as others do}.
 *
 * <p>What is no history is refused with its place. A last line without its line feed that is not a
 * whole event is what a killed writer leaves, and is dropped.
 */
final class EventFile {

  @FunctionalInterface
  interface Taker {

    /**
     * Takes the event with {@code index}, which is told in {@code piece}.
     *
     * @throws IllegalHistoryException if no history can go on like this
     * @throws IOException if what is made of it cannot be written
     */
    void take(int index, Event event, LineInput piece) throws IOException;
  }

  /**
   * What is known of a file once it was read.
   *
   * @param isCutOff whether there was more than it holds
   * @param inventsTimes whether some events have the time of another, because they told none
   * @param scale what its times count
   * @param processNames what processes are called that have names
   * @param doubt what it does not tell, if a verdict may depend on it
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

  /** An object that is no event. Before the first and after the last one it tells of the run. */
  private @Nullable HistoryFormatException odd;

  private EventFile(Path file, boolean isInLines, Map<String, Member> told, Taker taker) {
    this.file = file;
    this.isInLines = isInLines;
    this.taker = taker;
    this.parser = new EventParser(isInLines, told);
  }

  /**
   * Hands the events of {@code file}, plain or gzipped, to {@code taker}.
   *
   * @param isInLines whether each event has a line of its own
   * @param told what members mean, by their names, as far as the user says it
   * @return what is known of it then; if {@code onlyOrdered}, empty as soon as its times go back
   * @throws HistoryFormatException if its content is not a history
   * @throws IOException if it cannot be read, or the taker cannot write
   */
  static Optional<End> read(
      Path file, boolean isInLines, boolean onlyOrdered, Map<String, Member> told, Taker taker)
      throws IOException {
    try (HistoryInput in = HistoryReader.open(file)) {
      LineInput pieces = new LineInput(in);
      EventFile events = new EventFile(file, isInLines, told, taker);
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
   * Returns false if only events in the order of their times are wanted, and this is in another.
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

  /** Returns what to do about a line that is no JSON, or about a file that is nothing like it. */
  private String remedy(LineInput piece) {
    if (!isInLines) {
      return "each event must be a JSON object";
    }
    boolean foreign = index == 0 && piece.bytes()[0] != '{';
    return foreign ? HistoryFormat.KNOWN : "each line of a history must be one JSON object";
  }
}

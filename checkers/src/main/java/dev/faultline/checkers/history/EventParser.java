package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonReader.Place;
import dev.faultline.checkers.json.SyntaxException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Makes an {@link Event} of one line of a history file. */
final class EventParser {

  private final JsonReader json = new JsonReader();
  private final Map<String, Json> members = new LinkedHashMap<>();
  private final EventMaker maker;
  private final boolean isIndexed;
  private boolean closed;
  private long index = -1;

  /**
   * Begins with the first event.
   *
   * @param isIndexed whether the member {@code index} grows where it is there; others leave events
   *     out and in any order
   */
  EventParser(boolean isIndexed, Map<String, Member> told) {
    this.isIndexed = isIndexed;
    this.maker = new EventMaker(told, IndependentKeys::name, EventWords::plain, false);
  }

  /**
   * Parses {@code bytes[0..length)}; null if it is an object that tells nothing of an event.
   *
   * @throws SyntaxException if it is no object
   * @throws IllegalHistoryException if it is no event
   */
  @Nullable Event parse(byte[] bytes, int length) {
    members.clear();
    closed = false;
    json.reset(bytes, 0, length);
    json.readMembers(members);
    closed = true;
    json.expectEnd();
    checkIndex();
    try {
      return maker.make(members);
    } catch (IllegalHistoryException e) {
      if (maker.isEvent(members)) {
        throw e;
      }
      return null;
    }
  }

  /** Returns what makes the events, and knows what is to be known of all of them. */
  EventMaker maker() {
    return maker;
  }

  /** Tells whether the object parsed last was read to its end, also if more follows it. */
  boolean isClosed() {
    return closed;
  }

  /** Returns where the value of {@code member} begins in what was parsed last. */
  Place placeOf(String member) {
    return json.placeOf(member, -1);
  }

  /** A history that was cut has gaps; where an index is not greater, lines changed places. */
  private void checkIndex() {
    if (isIndexed && members.get("index") instanceof Json.Int(long told)) {
      if (told <= index) {
        throw new IllegalHistoryException(
            "index",
            "index is " + told + " after " + index,
            "events must be in the order in which they happened: sort the lines by index, or omit the index");
      }
      index = told;
    }
  }
}

package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.JsonReader;
import dev.faultline.checkers.json.JsonReader.TextPosition;
import dev.faultline.checkers.json.SyntaxException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Parses one line of a history file into an {@link Event}. */
final class EventParser {

  private final JsonReader json = new JsonReader();

  private final EventFactory eventFactory;
  private final boolean isIndexed;
  private boolean reachedClosingBrace;
  private long lastIndex = -1;

  /**
   * Creates a parser for one file.
   *
   * @param isIndexed whether the member {@code index}, if present, must increase. Files from other
   *     tools may omit or reorder events.
   */
  EventParser(boolean isIndexed, FieldUsage usage) {
    this.isIndexed = isIndexed;
    Ambiguities ambiguities = new Ambiguities();
    this.eventFactory =
        new EventFactory(
            usage, ambiguities, new JsonKeys(ambiguities)::name, EventSyntax::normalize);
  }

  /**
   * Parses {@code bytes[0..length)}. Returns null for an object that has no member of an event.
   *
   * @throws SyntaxException if the input is not a JSON object
   * @throws IllegalHistoryException if the object is not a valid event
   */
  @Nullable Event parse(byte[] bytes, int length) {

    reachedClosingBrace = false;
    json.reset(bytes, 0, length);
    Map<String, Json> members = json.readMembers();
    reachedClosingBrace = true;
    json.expectEnd();
    checkIndex(members);
    try {
      return eventFactory.create(members);
    } catch (IllegalHistoryException e) {
      if (eventFactory.isEvent(members)) {
        throw e;
      }
      eventFactory.readExported(members);
      return null;
    }
  }

  /** Returns the event builder, which holds the state accumulated over all events. */
  EventFactory eventFactory() {
    return eventFactory;
  }

  /**
   * Returns whether the last object was parsed up to its closing brace, even if more input follows.
   */
  boolean isClosed() {
    return reachedClosingBrace;
  }

  /** Returns the position of the value of {@code member} in the last parsed object. */
  TextPosition positionOf(String member) {
    return json.positionOf(member, -1);
  }

  /**
   * Checks that indexes increase. Gaps are allowed, as in an excerpt, but a decrease means that
   * lines were reordered.
   */
  private void checkIndex(Map<String, Json> members) {
    if (isIndexed && members.get("index") instanceof Json.Int(long eventIndex)) {
      if (eventIndex <= lastIndex) {
        throw new IllegalHistoryException(
            "index",
            "index is " + eventIndex + " after " + lastIndex,
            "events must be in the order in which they happened: sort the lines by index, or omit the index");
      }
      lastIndex = eventIndex;
    }
  }
}

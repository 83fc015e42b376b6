package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The members of one event or record, by their meaning. */
@SuppressWarnings("EnumOrdinal") // Like an EnumMap, without its type checks for every event.
final class EventFields {
  private static final int MEMBER_COUNT = EventMember.values().length;

  private final @Nullable Json[] values = new @Nullable Json[MEMBER_COUNT];
  private final Map<String, Json> unrecognized;

  /**
   * Creates an instance without recognized members. {@code unrecognized} must be mutable unless it
   * is empty.
   */
  EventFields(Map<String, Json> unrecognized) {
    this.unrecognized = unrecognized;
  }

  /** Returns the unrecognized members, by name. */
  Map<String, Json> unrecognized() {
    return unrecognized;
  }

  /**
   * Removes the unrecognized members, and returns them as an object; JSON null if there are none.
   */
  Json takeUnrecognized() {
    Json all = unrecognized.isEmpty() ? Json.NULL : new Json.Obj(unrecognized);
    unrecognized.clear();
    return all;
  }

  boolean has(EventMember member) {
    return find(member) != null;
  }

  /** Returns the value of {@code member}, or null if it is absent. */
  @Nullable Json find(EventMember member) {
    return values[member.ordinal()];
  }

  /** Returns the value of {@code member}, or JSON null if it is absent. */
  Json get(EventMember member) {
    Json value = values[member.ordinal()];
    return value == null ? Json.NULL : value;
  }

  /** Sets {@code member}, or removes it if {@code value} is null. */
  void put(EventMember member, @Nullable Json value) {
    values[member.ordinal()] = value;
  }

  void putIfAbsent(EventMember member, Json value) {
    if (!has(member)) {
      put(member, value);
    }
  }
}

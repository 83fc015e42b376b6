package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The members of one event or record, by their meaning. */
@SuppressWarnings("EnumOrdinal") // Like an EnumMap, without its type checks for every event.
final class EventFields {
  private static final int MEANINGS = Member.values().length;

  private final @Nullable Json[] values = new @Nullable Json[MEANINGS];
  private final Map<String, Json> unread;

  /**
   * Creates an instance without recognized members. {@code unread} must be mutable unless it is
   * empty.
   */
  EventFields(Map<String, Json> unread) {
    this.unread = unread;
  }

  /** Returns the unrecognized members, by name. */
  Map<String, Json> unread() {
    return unread;
  }

  boolean has(Member member) {
    return find(member) != null;
  }

  /** Returns the value of {@code member}, or null if it is absent. */
  @Nullable Json find(Member member) {
    return values[member.ordinal()];
  }

  /** Returns the value of {@code member}, or JSON null if it is absent. */
  Json get(Member member) {
    Json value = values[member.ordinal()];
    return value == null ? Json.NULL : value;
  }

  /** Sets {@code member}, or removes it if {@code value} is null. */
  void put(Member member, @Nullable Json value) {
    values[member.ordinal()] = value;
  }

  void putIfAbsent(Member member, Json value) {
    if (!has(member)) {
      put(member, value);
    }
  }
}

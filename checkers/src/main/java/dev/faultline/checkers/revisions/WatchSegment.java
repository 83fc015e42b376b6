package dev.faultline.checkers.revisions;

import static dev.faultline.checkers.json.Members.member;
import static dev.faultline.checkers.json.Members.number;
import static dev.faultline.checkers.json.Members.text;

import dev.faultline.checkers.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The responses that a long-lived watch received between two polls. A segment also states how far
 * the watch had come before, so that it can be checked and understood without the earlier ones. A
 * revision of 0 means "none".
 *
 * @param id identifies the watch among those of its client
 * @param prefix the prefix of the watched keys
 * @param start the start revision that the client requested
 * @param createdAt the node's revision when it created the watch
 * @param lastEvent the highest revision of an event in the earlier segments
 * @param lastProgress the highest revision of a progress notification in the earlier segments
 * @param events the events and progress notifications, in the format of a {@code watch} result
 * @param compacted the compaction revision with which the server then cancelled the watch
 */
public record WatchSegment(
    long id,
    String prefix,
    long start,
    long createdAt,
    long lastEvent,
    long lastProgress,
    Json events,
    long compacted) {

  /** Parses the result of {@link #json}. */
  public static WatchSegment of(Json stored) {
    return new WatchSegment(
        number(stored, "id"),
        text(stored, "prefix"),
        number(stored, "start"),
        number(stored, "createdAt"),
        number(stored, "lastEvent"),
        number(stored, "lastProgress"),
        member(stored, "events"),
        number(stored, "compacted"));
  }

  /** Returns the first revision that the watch had yet to deliver when this segment began. */
  public long firstRevision() {
    return Math.max(start, Math.max(lastEvent, lastProgress) + 1);
  }

  /** Returns the form in which a history stores the segment. Zeros are omitted. */
  public Json json() {
    Map<String, Json> members = new LinkedHashMap<>();
    members.put("id", Json.of(id));
    members.put("prefix", Json.of(prefix));
    members.put("start", Json.of(start));
    members.put("createdAt", Json.of(createdAt));
    members.put("lastEvent", Json.of(lastEvent));
    members.put("lastProgress", Json.of(lastProgress));
    members.put("events", events);
    members.put("compacted", Json.of(compacted));
    members.values().removeIf(Json.of(0)::equals);
    return new Json.Obj(members);
  }
}

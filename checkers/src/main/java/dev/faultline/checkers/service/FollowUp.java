package dev.faultline.checkers.service;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.List;
import java.util.Map;

/**
 * The start of a period in which a run sends more requests to a recovered cluster. It lasts until
 * the next follow-up, the next fault or the final reads.
 *
 * @param limitNanos how long the run waits for a success
 * @param shortTimeoutNanos the workload's usual timeout
 * @param longTimeoutNanos the timeout that tells a hang from a late answer
 * @param blockingFunctions the functions of operations that ask to wait, as for a lock
 */
public record FollowUp(
    long startNanos,
    Target target,
    long limitNanos,
    long shortTimeoutNanos,
    long longTimeoutNanos,
    List<String> blockingFunctions) {

  /** What the requests test. Histories store the names. */
  public enum Target {
    /** Whether requests hang. All of them have the long timeout. */
    HANGS,
    /** Whether each kind of operation succeeds while the workload continues. */
    WORKLOAD,
    /** Whether enough nodes serve a kind of operation. One request is sent again and again. */
    KIND,
    /** Whether any node serves one request, which is sent again and again. */
    REQUEST
  }

  /** Returns the event that stores it. */
  public Event event() {
    return ServiceEvents.event(
        startNanos,
        ServiceEvents.FOLLOW_UP,
        new Json.Obj(Map.of("target", Json.of(target.name())))
            .with("limitNanos", Json.of(limitNanos))
            .with("shortTimeoutNanos", Json.of(shortTimeoutNanos))
            .with("longTimeoutNanos", Json.of(longTimeoutNanos))
            .with("blocking", new Json.Array(blockingFunctions.stream().map(Json::of).toList())));
  }

  static FollowUp of(Event event) {
    Json value = event.value();
    return new FollowUp(
        event.timeNanos(),
        Target.valueOf(Members.text(value, "target")),
        Members.number(value, "limitNanos"),
        Members.number(value, "shortTimeoutNanos"),
        Members.number(value, "longTimeoutNanos"),
        Members.texts(value, "blocking"));
  }
}

package dev.faultline.checkers.service;

import dev.faultline.checkers.history.Event;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.json.Members;
import java.util.List;
import java.util.Map;

/**
 * A period in which a run sends more requests to a recovered cluster.
 *
 * @param limitNanos how long the run waits for a success
 * @param shortTimeoutNanos the workload's usual timeout
 * @param longTimeoutNanos the timeout that distinguishes a hang from a late answer
 * @param blockingFunctions the functions of operations that ask to wait, as for a lock
 */
public record FollowUp(
    long startNanos,
    long limitNanos,
    long shortTimeoutNanos,
    long longTimeoutNanos,
    List<String> blockingFunctions) {

  /** Returns the value of the event that records it when it ends at {@code endNanos}. */
  public Json endingAt(long endNanos) {
    return new Json.Obj(Map.of(ServiceEvents.AGE, Json.of(endNanos - startNanos)))
        .with("limitNanos", Json.of(limitNanos))
        .with("shortTimeoutNanos", Json.of(shortTimeoutNanos))
        .with("longTimeoutNanos", Json.of(longTimeoutNanos))
        .with("blocking", new Json.Array(blockingFunctions.stream().map(Json::of).toList()));
  }

  static FollowUp of(Event event) {
    Json value = event.value();
    return new FollowUp(
        event.timeNanos() - Members.number(value, ServiceEvents.AGE),
        Members.number(value, "limitNanos"),
        Members.number(value, "shortTimeoutNanos"),
        Members.number(value, "longTimeoutNanos"),
        Members.texts(value, "blocking"));
  }
}

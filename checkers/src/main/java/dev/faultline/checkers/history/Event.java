package dev.faultline.checkers.history;

import dev.faultline.checkers.json.Json;
import org.jspecify.annotations.Nullable;

/**
 * One entry of a history: an invocation, a completion, or an action of the nemesis (the fault
 * injector).
 *
 * @param timeNanos nanoseconds since the start of the run; never decreases within a history
 * @param process the non-negative process number, or {@link #NEMESIS}
 * @param type whether this is an invocation, or which kind of completion
 * @param f the operation's function, such as {@code read}, {@code write}, {@code cas} or {@code
 *     txn}; for the nemesis, {@code start}, {@code stop} or {@code phase}
 * @param key the key that the operation accesses, or null if the workload has no keys
 * @param value the argument or result; {@link Json#NULL} if there is none
 * @param node the node that the process is connected to, or null if unknown
 * @param error why a completion is not {@code ok}, or null
 * @param meta metadata that the system returned with the value, such as {@code revision}, or null
 */
public record Event(
    long timeNanos,
    int process,
    EventType type,
    String f,
    @Nullable String key,
    Json value,
    @Nullable String node,
    @Nullable OperationError error,
    Json.@Nullable Obj meta) {

  /** The process number of the nemesis, written as {@code "nemesis"} in a history file. */
  public static final int NEMESIS = -1;

  /**
   * Returns an invocation without a timestamp. Its position in the history determines its order.
   */
  public static Event invoke(int process, String f, @Nullable String key, Json argument) {
    return new Event(0, process, EventType.INVOKE, f, key, argument, null, null, null);
  }

  /** Returns a completion of this invocation which states that the operation succeeded. */
  public Event ok(Json result) {
    return completion(EventType.OK, result, null);
  }

  /** Returns a completion which states that the operation did not take effect and never will. */
  public Event fail(OperationError why) {
    return completion(EventType.FAIL, value, why);
  }

  /** Returns a completion which states that the outcome is unknown. */
  public Event info(OperationError why) {
    return completion(EventType.INFO, value, why);
  }

  private Event completion(EventType end, Json result, @Nullable OperationError why) {
    return new Event(timeNanos, process, end, f, key, result, node, why, null);
  }

  Event with(Json.Obj extraMembers) {
    return new Event(timeNanos, process, type, f, key, value, node, error, extraMembers);
  }

  Event withProcess(int other) {
    return new Event(timeNanos, other, type, f, key, value, node, error, meta);
  }

  Event by(int otherProcess, long otherNanos) {
    return new Event(otherNanos, otherProcess, type, f, key, value, node, error, meta);
  }

  Event withValue(Json other) {
    return new Event(timeNanos, process, type, f, key, other, node, error, meta);
  }

  /** Returns a copy with a different timestamp. */
  public Event at(long otherNanos) {
    return new Event(otherNanos, process, type, f, key, value, node, error, meta);
  }

  /** Returns whether this is a nemesis event. */
  public boolean isNemesis() {
    return process == NEMESIS;
  }
}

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
  public Event fail(OperationError cause) {
    return completion(EventType.FAIL, value, cause);
  }

  /** Returns a completion which states that the outcome is unknown. */
  public Event info(OperationError cause) {
    return completion(EventType.INFO, value, cause);
  }

  private Event completion(EventType completionType, Json result, @Nullable OperationError cause) {
    return new Event(timeNanos, process, completionType, f, key, result, node, cause, null);
  }

  Event ended(EventType outcome, Json result, @Nullable OperationError cause) {
    return new Event(timeNanos, process, outcome, f, key, result, node, cause, meta);
  }

  Event with(Json.Obj newMeta) {
    return new Event(timeNanos, process, type, f, key, value, node, error, newMeta);
  }

  Event withProcess(int newProcess) {
    return new Event(timeNanos, newProcess, type, f, key, value, node, error, meta);
  }

  Event withValue(Json newValue) {
    return new Event(timeNanos, process, type, f, key, newValue, node, error, meta);
  }

  /** Returns a copy with a different timestamp. */
  public Event at(long newTimeNanos) {
    return new Event(newTimeNanos, process, type, f, key, value, node, error, meta);
  }

  /** Returns whether this is a nemesis event. */
  public boolean isNemesis() {
    return process == NEMESIS;
  }
}

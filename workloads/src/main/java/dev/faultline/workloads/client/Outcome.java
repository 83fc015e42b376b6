package dev.faultline.workloads.client;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import org.jspecify.annotations.Nullable;

/** The result of an operation: Jepsen's {@code ok}, {@code fail} or {@code info}. */
public sealed interface Outcome {

  /**
   * The operation took effect exactly once, before this outcome was reported.
   *
   * @param value the result to record in the history: the value read for a read, and the argument
   *     for other operations
   * @param meta additional data that the system returned, such as {@code revision}, or null
   */
  record Ok(Json value, Json.@Nullable Obj meta) implements Outcome {}

  /**
   * The operation did not take effect and never will. Either {@code error.definite()} is true, or
   * the operation is read-only.
   */
  record Fail(OperationError error) implements Outcome {}

  /** The outcome is indeterminate: the operation may have taken effect, or may still do so. */
  record Info(OperationError error) implements Outcome {}
}

package dev.faultline.workloads.generator;

import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;

/** The invocation or completion of an operation, of which generators are notified. */
public sealed interface OperationEvent {

  /** Returns when it happened, in nanoseconds since the run began. */
  long timeNanos();

  /** Returns the thread that performs the operation. */
  int thread();

  /** Returns the logical process that invoked the operation. */
  int process();

  /** Returns the operation. */
  Operation operation();

  /** An operation was invoked; its thread is no longer free. */
  record Invoked(long timeNanos, int thread, int process, Operation operation)
      implements OperationEvent {}

  /**
   * An operation completed. Its thread is free again, and continues as a new process if the outcome
   * is indeterminate.
   */
  record Completed(long timeNanos, int thread, int process, Operation operation, Outcome outcome)
      implements OperationEvent {}
}

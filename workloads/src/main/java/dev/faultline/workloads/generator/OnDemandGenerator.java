package dev.faultline.workloads.generator;

import dev.faultline.workloads.client.Operation;

/**
 * A generator that can always supply an operation for any free thread, and may adapt to the
 * outcomes of earlier operations.
 */
public interface OnDemandGenerator extends Generator {

  /** An operation, and the generator to continue with once it has been invoked. */
  record NextOperation(Operation operation, Generator rest) {}

  /** Returns the next operation of {@code thread}. */
  NextOperation draw(Context context, int thread);

  /** Returns this generator's successor after an operation has completed. */
  default Generator afterCompletion(OperationEvent.Completed completed) {
    return this;
  }

  @Override
  default Step next(Context context) {
    if (context.free().isEmpty()) {
      return Step.Pending.untilEvent(this);
    }
    int thread = context.free().any(context.random());
    NextOperation generated = draw(context, thread);
    return new Step.Emit(
        new Invocation(context.nowNanos(), thread, generated.operation()), generated.rest());
  }

  @Override
  default Generator update(Context context, OperationEvent event) {
    return event instanceof OperationEvent.Completed completed ? afterCompletion(completed) : this;
  }
}

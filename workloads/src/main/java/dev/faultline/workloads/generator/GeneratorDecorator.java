package dev.faultline.workloads.generator;

import dev.faultline.workloads.client.Operation;

/**
 * A generator that decorates another. By default it emits the same invocations, is pending for as
 * long, and forwards every event.
 */
public interface GeneratorDecorator extends Generator {

  Generator inner();

  /** Returns a copy of this wrapper with {@code next} as its inner generator. */
  Generator withInner(Generator next);

  /**
   * Returns the step for an invocation that the inner generator emitted. {@code rest} is the inner
   * generator's successor.
   */
  default Step emit(Context context, Invocation invocation, Generator rest) {
    return new Step.Emit(invocation, withInner(rest));
  }

  @Override
  default Step next(Context context) {
    return switch (inner().next(context)) {
      case Step.Emit(Invocation invocation, Generator rest) -> emit(context, invocation, rest);
      case Step.Pending(Generator rest, long untilNanos) ->
          new Step.Pending(withInner(rest), untilNanos);
      case Step.Done done -> done;
    };
  }

  @Override
  default Generator update(Context context, OperationEvent event) {
    return withInner(inner().update(context, event));
  }

  /** Returns an invocation of {@code operation} with the time and thread of {@code invocation}. */
  static Invocation withOperation(Operation operation, Invocation invocation) {
    return new Invocation(invocation.timeNanos(), invocation.thread(), operation);
  }
}

package dev.faultline.workloads.generator;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.workloads.client.Outcome;
import java.util.random.RandomGenerator;

/**
 * A generator that finishes after a given number of operations on one key. Operations that neither
 * affected nor observed the key do not count. Otherwise an outage would use up the key before its
 * effects on that key could be observed.
 */
public record OperationLimit(String key, Generator inner, long remaining)
    implements GeneratorDecorator {

  /**
   * Returns a generator with a random limit between 90% and 100% of {@code max} operations, so that
   * keys that start together do not all finish together.
   */
  public static OperationLimit jittered(
      String key, Generator inner, int max, RandomGenerator random) {
    long min = Math.ceilDiv(max * 9L, 10);
    return new OperationLimit(key, inner, random.nextLong(min, max + 1L));
  }

  @Override
  public OperationLimit withInner(Generator next) {
    return new OperationLimit(key, next, remaining);
  }

  @Override
  public Step next(Context context) {
    return remaining <= 0 ? Step.DONE : GeneratorDecorator.super.next(context);
  }

  @Override
  public Generator update(Context context, OperationEvent event) {
    int delta =
        !key.equals(event.operation().key())
            ? 0
            : switch (event) {
              case OperationEvent.Invoked _ -> -1;
              case OperationEvent.Completed completed -> hadNoEffect(completed) ? 1 : 0;
            };
    return new OperationLimit(key, inner.update(context, event), remaining + delta);
  }

  /**
   * Reports whether the operation neither affected nor observed the key. An indeterminate write may
   * still take effect.
   */
  private static boolean hadNoEffect(OperationEvent.Completed completed) {
    return switch (completed.outcome()) {
      case Outcome.Ok _ -> false;
      case Outcome.Fail(OperationError error) ->
          !error.code().equals(OperationError.COMPARE_FAILED);
      case Outcome.Info _ -> completed.operation().isReadOnly();
    };
  }
}

package dev.faultline.workloads.register;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Operation.CompareAndSet;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.GeneratorDecorator;
import dev.faultline.workloads.generator.Invocation;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Adapts the operations on a key to what clients have observed of it.
 *
 * <p>Every compare-and-set expects a recently observed value, because one that never matches tests
 * nothing. Until a value has been observed, a compare-and-set becomes a write.
 *
 * @param onlyReadInOutages whether to emit only reads while no client gets a response for the key.
 *     Operations that block during an outage are the first to run after it, and writes would hide
 *     any data loss
 * @param recentValues the recently observed values, latest first
 * @param consecutiveFailures the number of consecutive operations that completed without observing
 *     the key
 */
record AdaptiveKeyGenerator(
    String key,
    boolean onlyReadInOutages,
    Generator inner,
    List<Long> recentValues,
    int consecutiveFailures)
    implements GeneratorDecorator {

  private static final int MAX_RECENT_VALUES = 4;

  /** The probability of expecting the latest value instead of a random remembered one. */
  private static final double EXPECT_LATEST_PROBABILITY = 0.75;

  /**
   * The number of consecutive failures that indicates an outage. A single failure does not: the
   * majority continues while a minority is partitioned.
   */
  private static final int OUTAGE_THRESHOLD = 3;

  @Override
  public Generator withInner(Generator next) {
    return new AdaptiveKeyGenerator(
        key, onlyReadInOutages, next, recentValues, consecutiveFailures);
  }

  @Override
  public Step emit(Context context, Invocation invocation, Generator rest) {
    Operation operation =
        invocation.operation() instanceof CompareAndSet cas
            ? casFromRecentValue(cas.newValue(), context.random())
            : invocation.operation();
    boolean mustRead =
        onlyReadInOutages
            && consecutiveFailures >= OUTAGE_THRESHOLD
            && !(operation instanceof Operation.Read);
    return new Step.Emit(
        GeneratorDecorator.withOperation(
            mustRead ? new Operation.Read(key) : operation, invocation),
        withInner(rest));
  }

  private Operation casFromRecentValue(long newValue, RandomGenerator random) {
    if (recentValues.isEmpty()) {
      return new Operation.Write(key, newValue);
    }
    boolean latest = random.nextDouble() < EXPECT_LATEST_PROBABILITY;
    return new CompareAndSet(
        key, recentValues.get(latest ? 0 : random.nextInt(recentValues.size())), newValue);
  }

  @Override
  public Generator update(Context context, OperationEvent event) {
    Generator next = inner.update(context, event);
    if (!(event instanceof OperationEvent.Completed completed)
        || !key.equals(event.operation().key())) { // a late completion for the previous key
      return withInner(next);
    }
    return switch (completed.outcome()) {
      case Outcome.Ok(Json result, var _) -> {
        Json latest =
            event.operation() instanceof CompareAndSet cas ? Json.of(cas.newValue()) : result;
        yield new AdaptiveKeyGenerator(key, onlyReadInOutages, next, recentValuesWith(latest), 0);
      }
      case Outcome.Fail(OperationError error)
          when error.code().equals(OperationError.COMPARE_FAILED) ->
          new AdaptiveKeyGenerator(key, onlyReadInOutages, next, recentValues, 0);
      case Outcome _ ->
          new AdaptiveKeyGenerator(
              key, onlyReadInOutages, next, recentValues, consecutiveFailures + 1);
    };
  }

  private List<Long> recentValuesWith(Json latest) {
    if (!(latest instanceof Json.Int(long value))
        || (!recentValues.isEmpty() && recentValues.getFirst() == value)) {
      return recentValues;
    }
    List<Long> next = new ArrayList<>(MAX_RECENT_VALUES);
    next.add(value);
    next.addAll(recentValues.subList(0, Math.min(recentValues.size(), MAX_RECENT_VALUES - 1)));
    return next;
  }
}

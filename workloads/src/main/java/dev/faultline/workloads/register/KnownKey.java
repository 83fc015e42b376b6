package dev.faultline.workloads.register;

import dev.faultline.checkers.history.OperationError;
import dev.faultline.checkers.json.Json;
import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Operation.CompareAndSet;
import dev.faultline.workloads.client.Outcome;
import dev.faultline.workloads.generator.Context;
import dev.faultline.workloads.generator.Generator;
import dev.faultline.workloads.generator.Invocation;
import dev.faultline.workloads.generator.OperationEvent;
import dev.faultline.workloads.generator.Step;
import dev.faultline.workloads.generator.Wrapper;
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
 * @param recent the recently observed values, latest first
 * @param unanswered the number of consecutive operations that completed without observing the key
 */
record KnownKey(
    String key, boolean onlyReadInOutages, Generator inner, List<Long> recent, int unanswered)
    implements Wrapper {

  private static final int REMEMBERED = 4;

  /** The probability of expecting the latest value instead of a random remembered one. */
  private static final double LATEST_SHARE = 0.75;

  /**
   * The number of consecutive failures that indicates an outage. A single failure does not: the
   * majority continues while a minority is partitioned.
   */
  private static final int SILENCE = 3;

  KnownKey(String key, boolean onlyReadInOutages, Generator inner) {
    this(key, onlyReadInOutages, inner, List.of(), 0);
  }

  @Override
  public Generator around(Generator next) {
    return new KnownKey(key, onlyReadInOutages, next, recent, unanswered);
  }

  @Override
  public Step emit(Context context, Invocation invocation, Generator rest) {
    Operation operation =
        invocation.operation() instanceof CompareAndSet swap
            ? informed(swap.newValue(), context.random())
            : invocation.operation();
    boolean mustRead =
        onlyReadInOutages && unanswered >= SILENCE && !(operation instanceof Operation.Read);
    return new Step.Emit(
        Wrapper.of(mustRead ? new Operation.Read(key) : operation, invocation), around(rest));
  }

  private Operation informed(long newValue, RandomGenerator random) {
    if (recent.isEmpty()) {
      return new Operation.Write(key, newValue);
    }
    boolean latest = random.nextDouble() < LATEST_SHARE;
    return new CompareAndSet(key, recent.get(latest ? 0 : random.nextInt(recent.size())), newValue);
  }

  @Override
  public Generator update(Context context, OperationEvent event) {
    Generator next = inner.update(context, event);
    if (!(event instanceof OperationEvent.Completed completed)
        || !key.equals(event.operation().key())) { // a late completion for the previous key
      return around(next);
    }
    return switch (completed.outcome()) {
      case Outcome.Ok(Json answer, var unused) -> {
        Json latest =
            event.operation() instanceof CompareAndSet swap ? Json.of(swap.newValue()) : answer;
        yield new KnownKey(key, onlyReadInOutages, next, with(latest), 0);
      }
      case Outcome.Fail(OperationError error)
          when error.code().equals(OperationError.COMPARE_FAILED) ->
          new KnownKey(key, onlyReadInOutages, next, recent, 0);
      case Outcome unused -> new KnownKey(key, onlyReadInOutages, next, recent, unanswered + 1);
    };
  }

  private List<Long> with(Json latest) {
    if (!(latest instanceof Json.Int(long value))
        || (!recent.isEmpty() && recent.getFirst() == value)) {
      return recent;
    }
    List<Long> next = new ArrayList<>(REMEMBERED);
    next.add(value);
    next.addAll(recent.subList(0, Math.min(recent.size(), REMEMBERED - 1)));
    return next;
  }
}

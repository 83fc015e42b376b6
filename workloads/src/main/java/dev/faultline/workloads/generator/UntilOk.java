package dev.faultline.workloads.generator;

import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Retries each operation until it succeeds or runs out of attempts. Intended for the final reads of
 * a run, not the main phase, because every update copies the attempts in flight.
 *
 * @param inner the generator of operations that have not been tried yet
 * @param underWay the attempts in flight, by thread
 * @param failed the pending retries, oldest first
 */
record UntilOk(
    Generator inner,
    int tries,
    long pauseNanos,
    Map<Integer, Attempt> underWay,
    List<Attempt> failed)
    implements Generator {

  /** One attempt at an operation, with its number (from 1) and its earliest start time. */
  record Attempt(Operation operation, int number, long notBeforeNanos) {}

  static UntilOk of(Generator inner, int tries, long pauseNanos) {
    if (tries < 1) {
      throw new IllegalArgumentException("tries must be at least 1, not " + tries);
    }
    return new UntilOk(inner, tries, pauseNanos, Map.of(), List.of());
  }

  @Override
  public Step next(Context context) {
    if (context.free().isEmpty()) {
      return Step.Pending.untilEvent(this);
    }
    long now = context.nowNanos();
    long dueNanos = failed.isEmpty() ? Long.MAX_VALUE : failed.getFirst().notBeforeNanos();
    if (dueNanos <= now) {
      Attempt attempt = failed.getFirst();
      int thread = context.free().any(context.random());
      return new Step.Emit(
          new Invocation(now, thread, attempt.operation()),
          starting(thread, attempt, inner, failed.subList(1, failed.size())));
    }
    return switch (inner.next(context)) {
      case Step.Emit(Invocation invocation, Generator rest) -> {
        Attempt first = new Attempt(invocation.operation(), 1, now);
        yield new Step.Emit(invocation, starting(invocation.thread(), first, rest, failed));
      }
      case Step.Pending(Generator rest, long untilNanos) ->
          new Step.Pending(
              new UntilOk(rest, tries, pauseNanos, underWay, failed),
              Math.min(untilNanos, dueNanos));
      case Step.Done done ->
          failed.isEmpty() && underWay.isEmpty() ? done : new Step.Pending(this, dueNanos);
    };
  }

  @Override
  public Generator update(Context context, OperationEvent event) {
    Generator updated = inner.update(context, event);
    Attempt attempt = underWay.get(event.thread());
    if (attempt == null
        || !attempt.operation().equals(event.operation())
        || !(event instanceof OperationEvent.Completed completed)) {
      return new UntilOk(updated, tries, pauseNanos, underWay, failed);
    }
    Map<Integer, Attempt> left = new LinkedHashMap<>(underWay);
    left.remove(event.thread());
    List<Attempt> again = failed;
    if (!(completed.outcome() instanceof Outcome.Ok) && attempt.number() < tries) {
      again = new ArrayList<>(failed);
      again.add(
          new Attempt(attempt.operation(), attempt.number() + 1, event.timeNanos() + pauseNanos));
    }
    return new UntilOk(updated, tries, pauseNanos, left, again);
  }

  private UntilOk starting(int thread, Attempt attempt, Generator rest, List<Attempt> again) {
    Map<Integer, Attempt> next = new LinkedHashMap<>(underWay);
    next.put(thread, attempt);
    return new UntilOk(rest, tries, pauseNanos, next, List.copyOf(again));
  }
}

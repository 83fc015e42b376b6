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
 * @param inFlight the attempts in flight, by thread
 * @param pendingRetries the pending retries, oldest first
 */
record UntilOk(
    Generator inner,
    int maxAttempts,
    long pauseNanos,
    Map<Integer, Attempt> inFlight,
    List<Attempt> pendingRetries)
    implements Generator {

  /** One attempt at an operation, with its number (from 1) and its earliest start time. */
  record Attempt(Operation operation, int number, long notBeforeNanos) {}

  static UntilOk of(Generator inner, int maxAttempts, long pauseNanos) {
    if (maxAttempts < 1) {
      throw new IllegalArgumentException("tries must be at least 1, not " + maxAttempts);
    }
    return new UntilOk(inner, maxAttempts, pauseNanos, Map.of(), List.of());
  }

  @Override
  public Step next(Context context) {
    if (context.free().isEmpty()) {
      return Step.Pending.untilEvent(this);
    }
    long now = context.nowNanos();
    long dueNanos =
        pendingRetries.isEmpty() ? Long.MAX_VALUE : pendingRetries.getFirst().notBeforeNanos();
    if (dueNanos <= now) {
      Attempt attempt = pendingRetries.getFirst();
      int thread = context.free().any(context.random());
      return new Step.Emit(
          new Invocation(now, thread, attempt.operation()),
          withAttemptStarted(
              thread, attempt, inner, pendingRetries.subList(1, pendingRetries.size())));
    }
    return switch (inner.next(context)) {
      case Step.Emit(Invocation invocation, Generator rest) -> {
        Attempt first = new Attempt(invocation.operation(), 1, now);
        yield new Step.Emit(
            invocation, withAttemptStarted(invocation.thread(), first, rest, pendingRetries));
      }
      case Step.Pending(Generator rest, long untilNanos) ->
          new Step.Pending(
              new UntilOk(rest, maxAttempts, pauseNanos, inFlight, pendingRetries),
              Math.min(untilNanos, dueNanos));
      case Step.Done done ->
          pendingRetries.isEmpty() && inFlight.isEmpty() ? done : new Step.Pending(this, dueNanos);
    };
  }

  @Override
  public Generator update(Context context, OperationEvent event) {
    Generator updated = inner.update(context, event);
    Attempt attempt = inFlight.get(event.thread());
    if (attempt == null
        || !attempt.operation().equals(event.operation())
        || !(event instanceof OperationEvent.Completed completed)) {
      return new UntilOk(updated, maxAttempts, pauseNanos, inFlight, pendingRetries);
    }
    Map<Integer, Attempt> stillInFlight = new LinkedHashMap<>(inFlight);
    stillInFlight.remove(event.thread());
    List<Attempt> retries = pendingRetries;
    if (!(completed.outcome() instanceof Outcome.Ok) && attempt.number() < maxAttempts) {
      retries = new ArrayList<>(pendingRetries);
      retries.add(
          new Attempt(attempt.operation(), attempt.number() + 1, event.timeNanos() + pauseNanos));
    }
    return new UntilOk(updated, maxAttempts, pauseNanos, stillInFlight, retries);
  }

  private UntilOk withAttemptStarted(
      int thread, Attempt attempt, Generator rest, List<Attempt> retries) {
    Map<Integer, Attempt> next = new LinkedHashMap<>(inFlight);
    next.put(thread, attempt);
    return new UntilOk(rest, maxAttempts, pauseNanos, next, List.copyOf(retries));
  }
}

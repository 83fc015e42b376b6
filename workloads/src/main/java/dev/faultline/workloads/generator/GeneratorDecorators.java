package dev.faultline.workloads.generator;

import static com.google.common.base.Preconditions.checkArgument;

import dev.faultline.workloads.client.Operation;
import dev.faultline.workloads.client.Outcome;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** The decorators behind the combinator methods of {@link Generator}. */
final class GeneratorDecorators {

  private GeneratorDecorators() {}

  record Limited(Generator inner, long remainingInvocations) implements GeneratorDecorator {

    Limited {
      checkArgument(
          remainingInvocations >= 0, "a limit must be at least 0, not %s", remainingInvocations);
    }

    @Override
    public Generator withInner(Generator next) {
      return new Limited(next, remainingInvocations);
    }

    @Override
    public Step next(Context context) {
      return remainingInvocations == 0 ? Step.DONE : GeneratorDecorator.super.next(context);
    }

    @Override
    public Step emit(Context context, Invocation invocation, Generator rest) {
      return new Step.Emit(invocation, new Limited(rest, remainingInvocations - 1));
    }
  }

  record LimitedOk(Generator inner, long remainingSuccesses, Predicate<Operation> countsTowardLimit)
      implements GeneratorDecorator {

    @Override
    public Generator withInner(Generator next) {
      return new LimitedOk(next, remainingSuccesses, countsTowardLimit);
    }

    @Override
    public Step next(Context context) {
      return remainingSuccesses <= 0 ? Step.DONE : GeneratorDecorator.super.next(context);
    }

    @Override
    public Generator update(Context context, OperationEvent event) {
      boolean counts =
          event instanceof OperationEvent.Completed completed
              && completed.outcome() instanceof Outcome.Ok
              && countsTowardLimit.test(completed.operation());
      return new LimitedOk(
          inner.update(context, event),
          counts ? remainingSuccesses - 1 : remainingSuccesses,
          countsTowardLimit);
    }
  }

  record Mapped(Generator inner, UnaryOperator<Operation> function) implements GeneratorDecorator {

    @Override
    public Generator withInner(Generator next) {
      return new Mapped(next, function);
    }

    @Override
    public Step emit(Context context, Invocation invocation, Generator rest) {
      return new Step.Emit(
          GeneratorDecorator.withOperation(function.apply(invocation.operation()), invocation),
          withInner(rest));
    }
  }

  /** A barrier: pending until every thread is idle, and from then on the inner generator. */
  record Synchronized(Generator inner) implements Generator {

    @Override
    public Step next(Context context) {
      return context.isIdle() ? inner.next(context) : Step.Pending.untilEvent(this);
    }
  }

  /**
   * Rate-limits invocations. The time of the next invocation is chosen when one is emitted. The
   * inner generator is not queried before that time, because the driver polls after every
   * completion and would discard the result.
   */
  record Paced(Generator inner, double gapNanos, boolean jittered, long notBeforeNanos)
      implements GeneratorDecorator {

    static Paced atRate(Generator inner, double perSecond) {
      if (!(perSecond > 0) || Double.isInfinite(perSecond)) {
        throw new IllegalArgumentException("a rate must be greater than 0, not " + perSecond);
      }
      return new Paced(inner, 1e9 / perSecond, true, Long.MIN_VALUE);
    }

    static Paced withGap(Generator inner, long gapNanos) {
      checkArgument(gapNanos >= 0, "a delay must not be negative: %s", gapNanos);
      return new Paced(inner, gapNanos, false, Long.MIN_VALUE);
    }

    @Override
    public Generator withInner(Generator next) {
      return new Paced(next, gapNanos, jittered, notBeforeNanos);
    }

    @Override
    public Step next(Context context) {
      return context.nowNanos() < notBeforeNanos
          ? new Step.Pending(this, notBeforeNanos)
          : GeneratorDecorator.super.next(context);
    }

    @Override
    public Step emit(Context context, Invocation invocation, Generator rest) {
      double gap = jittered ? context.random().nextDouble() * 2 * gapNanos : gapNanos;
      long nextInvocationNanos = invocation.timeNanos() + Math.round(gap);
      return new Step.Emit(invocation, new Paced(rest, gapNanos, jittered, nextInvocationNanos));
    }
  }

  /**
   * Finishes at a deadline, measured from the first query.
   *
   * <p>It never returns a {@link Step.Pending} that extends past the deadline, so the driver
   * queries it again on time even if operations hang. An invocation that would come too late is
   * replaced by a wait for the deadline, so that the generator lasts for the whole duration and not
   * only until its last invocation.
   */
  record TimeLimited(Generator inner, long durationNanos, long deadlineNanos)
      implements GeneratorDecorator {

    static final long NOT_STARTED = Long.MIN_VALUE;

    TimeLimited {
      checkArgument(durationNanos >= 0, "a time limit must not be negative: %s", durationNanos);
    }

    @Override
    public Generator withInner(Generator next) {
      return new TimeLimited(next, durationNanos, deadlineNanos);
    }

    @Override
    public Step next(Context context) {
      long now = context.nowNanos();
      if (deadlineNanos == NOT_STARTED) {
        return new TimeLimited(inner, durationNanos, now + durationNanos).next(context);
      }
      return now >= deadlineNanos
          ? Step.DONE
          : switch (GeneratorDecorator.super.next(context)) {
            case Step.Pending(Generator rest, long untilNanos) ->
                new Step.Pending(rest, Math.min(untilNanos, deadlineNanos));
            case Step step -> step;
          };
    }

    @Override
    public Step emit(Context context, Invocation invocation, Generator rest) {
      return invocation.timeNanos() < deadlineNanos
          ? new Step.Emit(invocation, withInner(rest))
          : new Step.Pending(this, deadlineNanos);
    }
  }

  /** Restarts a generator whenever it is done, for a given number of passes. */
  record Repeated(Generator original, Generator inner, long remainingPasses)
      implements GeneratorDecorator {

    Repeated {
      checkArgument(remainingPasses >= 0, "cannot repeat %s times", remainingPasses);
    }

    @Override
    public Generator withInner(Generator next) {
      return new Repeated(original, next, remainingPasses);
    }

    @Override
    // Identity shows whether the generator is still in its initial state.
    @SuppressWarnings("ReferenceEquality")
    public Step next(Context context) {
      Step step = remainingPasses == 0 ? Step.DONE : GeneratorDecorator.super.next(context);
      // Finish after the last pass, or if the generator is empty and would restart endlessly.
      return step instanceof Step.Done && remainingPasses > 1 && original != inner
          ? new Repeated(
                  original,
                  original,
                  remainingPasses == Long.MAX_VALUE ? remainingPasses : remainingPasses - 1)
              .next(context)
          : step;
    }
  }

  /** Restricts a generator to a subset of the threads. */
  record OnThreads(ThreadSet threads, Generator inner) implements GeneratorDecorator {

    @Override
    public Generator withInner(Generator next) {
      return new OnThreads(threads, next);
    }

    @Override
    public Step next(Context context) {
      return threads.intersects(context.threads())
          ? GeneratorDecorator.super.next(context.within(threads))
          : Step.DONE; // None of its threads is available in this context.
    }

    @Override
    public Generator update(Context context, OperationEvent event) {
      return threads.contains(event.thread())
          ? GeneratorDecorator.super.update(context.within(threads), event)
          : this;
    }
  }
}

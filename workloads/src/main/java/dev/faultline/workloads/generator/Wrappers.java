package dev.faultline.workloads.generator;

import dev.faultline.workloads.client.Operation;
import java.util.function.UnaryOperator;

/** The generators that {@link Generator}'s methods make of one generator. */
final class Wrappers {

  private Wrappers() {}

  record Limited(Generator inner, long remaining) implements Wrapper {

    Limited {
      if (remaining < 0) {
        throw new IllegalArgumentException("a limit must be at least 0, not " + remaining);
      }
    }

    @Override
    public Generator around(Generator next) {
      return new Limited(next, remaining);
    }

    @Override
    public Step next(Context context) {
      return remaining == 0 ? Step.DONE : Wrapper.super.next(context);
    }

    @Override
    public Step emit(Context context, Invocation invocation, Generator rest) {
      return new Step.Emit(invocation, new Limited(rest, remaining - 1));
    }
  }

  record Mapped(Generator inner, UnaryOperator<Operation> function) implements Wrapper {

    @Override
    public Generator around(Generator next) {
      return new Mapped(next, function);
    }

    @Override
    public Step emit(Context context, Invocation invocation, Generator rest) {
      return new Step.Emit(
          Wrapper.of(function.apply(invocation.operation()), invocation), around(rest));
    }
  }

  /** A barrier: nothing until every thread is idle, and from then on what lies behind it. */
  record Synchronized(Generator inner) implements Generator {

    @Override
    public Step next(Context context) {
      return context.isIdle() ? inner.next(context) : Step.Pending.untilEvent(this);
    }
  }

  /**
   * Spaced invocations. The time of the next one is drawn when one is made. Until then nothing asks
   * what it will be: the driver comes after every completion, and an answer would be thrown away.
   */
  record Paced(Generator inner, double gapNanos, boolean random, long nextNanos)
      implements Wrapper {

    static Paced atRate(Generator inner, double perSecond) {
      if (!(perSecond > 0) || Double.isInfinite(perSecond)) {
        throw new IllegalArgumentException("a rate must be greater than 0, not " + perSecond);
      }
      return new Paced(inner, 1e9 / perSecond, true, Long.MIN_VALUE);
    }

    static Paced withGap(Generator inner, long gapNanos) {
      if (gapNanos < 0) {
        throw new IllegalArgumentException("a delay must not be negative: " + gapNanos);
      }
      return new Paced(inner, gapNanos, false, Long.MIN_VALUE);
    }

    @Override
    public Generator around(Generator next) {
      return new Paced(next, gapNanos, random, nextNanos);
    }

    @Override
    public Step next(Context context) {
      return context.nowNanos() < nextNanos
          ? new Step.Pending(this, nextNanos)
          : Wrapper.super.next(context);
    }

    @Override
    public Step emit(Context context, Invocation invocation, Generator rest) {
      double gap = random ? context.random().nextDouble() * 2 * gapNanos : gapNanos;
      long following = invocation.timeNanos() + Math.round(gap);
      return new Step.Emit(invocation, new Paced(rest, gapNanos, random, following));
    }
  }

  /**
   * Ends at a time, counted from when it was first asked.
   *
   * <p>It never passes on a {@link Step.Pending} that outlasts the cutoff, so that its driver asks
   * again then, even if operations hang; and an invocation that would come too late becomes a wait
   * for the cutoff, so that the whole time is used and not only the time up to the last invocation.
   */
  record TimeLimited(Generator inner, long limitNanos, long cutoffNanos) implements Wrapper {

    static final long NOT_STARTED = Long.MIN_VALUE;

    TimeLimited {
      if (limitNanos < 0) {
        throw new IllegalArgumentException("a time limit must not be negative: " + limitNanos);
      }
    }

    @Override
    public Generator around(Generator next) {
      return new TimeLimited(next, limitNanos, cutoffNanos);
    }

    @Override
    public Step next(Context context) {
      long now = context.nowNanos();
      if (cutoffNanos == NOT_STARTED) {
        return new TimeLimited(inner, limitNanos, now + limitNanos).next(context);
      }
      return now >= cutoffNanos
          ? Step.DONE
          : switch (Wrapper.super.next(context)) {
            case Step.Pending(Generator rest, long untilNanos) ->
                new Step.Pending(rest, Math.min(untilNanos, cutoffNanos));
            case Step step -> step;
          };
    }

    @Override
    public Step emit(Context context, Invocation invocation, Generator rest) {
      return invocation.timeNanos() < cutoffNanos
          ? new Step.Emit(invocation, around(rest))
          : new Step.Pending(this, cutoffNanos);
    }
  }

  /** A generator from the beginning, again and again. */
  record Repeated(Generator original, Generator inner, long times) implements Wrapper {

    Repeated {
      if (times < 0) {
        throw new IllegalArgumentException("cannot repeat " + times + " times");
      }
    }

    @Override
    public Generator around(Generator next) {
      return new Repeated(original, next, times);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Is it still at its beginning?
    public Step next(Context context) {
      Step step = times == 0 ? Step.DONE : Wrapper.super.next(context);
      // It is done the last time, or if it would be done at once for ever.
      return step instanceof Step.Done && times > 1 && original != inner
          ? new Repeated(original, original, times == Long.MAX_VALUE ? times : times - 1)
              .next(context)
          : step;
    }
  }

  /** A generator that sees some of the threads only. */
  record Within(ThreadSet threads, Generator inner) implements Wrapper {

    @Override
    public Generator around(Generator next) {
      return new Within(threads, next);
    }

    @Override
    public Step next(Context context) {
      return threads.intersects(context.threads())
          ? Wrapper.super.next(context.within(threads))
          : Step.DONE; // No thread could ever do this.
    }

    @Override
    public Generator update(Context context, OperationEvent event) {
      return threads.contains(event.thread())
          ? Wrapper.super.update(context.within(threads), event)
          : this;
    }
  }
}

package dev.faultline.workloads.generator;

import dev.faultline.workloads.client.Operation;
import java.time.Duration;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * An immutable value that decides what the client threads of a run do next.
 *
 * <p>Querying a generator has no side effects: {@link #next} returns the next step together with
 * the generator's successor. Every combinator relies on the driver following these rules:
 *
 * <ul>
 *   <li>An invocation that is due is executed, and the driver continues with {@link
 *       Step.Emit#rest}.
 *   <li>An invocation scheduled for the future is <em>not</em> executed yet. The driver waits for
 *       its time or for an event, whichever comes first, and then queries <em>the original
 *       generator</em> again. The discarded invocation has no effect: it does not count against a
 *       limit, or consume a value or a turn.
 *   <li>{@link Step.Pending} means that there is nothing to do now. The driver continues with its
 *       {@code rest}, and queries that after the next event, or at {@code untilNanos} at the
 *       latest.
 *   <li>{@link Step.Done} is final: the generator is not queried again.
 *   <li>Every executed invocation and every completion is passed to {@link #update}, with the
 *       context as of after that event.
 * </ul>
 *
 * <p>All randomness must come from {@link Context#random()}. Implementations must not read a clock,
 * static state, or anything else that could differ between runs with the same seed.
 */
public interface Generator {

  /** Returns the next step, given the time and the free threads in {@code context}. */
  Step next(Context context);

  /**
   * Returns this generator's successor after {@code event}. The default implementation ignores the
   * event and returns this generator.
   */
  default Generator update(Context context, OperationEvent event) {
    return this;
  }

  /** Returns a generator that stops after {@code count} invocations. */
  default Generator limit(long count) {
    return new GeneratorDecorators.Limited(this, count);
  }

  /**
   * Returns a generator that stops once {@code count} operations that match {@code counted} have
   * completed {@code ok}. The predicate must be pure.
   */
  default Generator limitOk(long count, Predicate<Operation> counted) {
    return new GeneratorDecorators.LimitedOk(this, count, counted);
  }

  /** Returns a generator that stops after one invocation. */
  default Generator once() {
    return limit(1);
  }

  /**
   * Returns a generator that finishes {@code duration} after it is first queried, even if
   * operations are in flight or this generator is pending.
   */
  default Generator timeLimit(Duration duration) {
    return new GeneratorDecorators.TimeLimited(
        this, duration.toNanos(), GeneratorDecorators.TimeLimited.NOT_STARTED);
  }

  /**
   * Returns a generator that averages {@code perSecond} invocations per second across all threads.
   * The gaps are uniformly distributed between zero and twice the mean. It does not catch up after
   * a period in which nothing could be invoked.
   */
  default Generator stagger(double perSecond) {
    return GeneratorDecorators.Paced.atRate(this, perSecond);
  }

  /**
   * Returns a generator that leaves at least {@code gap} between consecutive invocations, across
   * all threads.
   */
  default Generator delay(Duration gap) {
    return GeneratorDecorators.Paced.withGap(this, gap.toNanos());
  }

  /** Returns a generator that repeats this one forever. */
  default Generator repeat() {
    return new GeneratorDecorators.Repeated(this, this, Long.MAX_VALUE);
  }

  /** Returns a generator that runs this one {@code times} times in total. */
  default Generator repeat(long times) {
    return new GeneratorDecorators.Repeated(this, this, times);
  }

  /**
   * Returns a generator that continues with {@code following} once this one is done and every
   * thread is idle.
   */
  default Generator then(Generator following) {
    return Generators.phases(this, following);
  }

  /** Returns a generator that waits until every thread is idle before it starts this one. */
  default Generator synchronize() {
    return new GeneratorDecorators.Synchronized(this);
  }

  /**
   * Returns a generator that uses only the threads that match {@code predicate}. It is done
   * immediately if none match.
   */
  default Generator onThreads(IntPredicate predicate) {
    return new PartitionedGenerators.Lazy(
        threads -> new GeneratorDecorators.OnThreads(threads.matching(predicate), this));
  }

  /**
   * Returns a generator that transforms every operation with {@code function}, which must be pure.
   */
  default Generator map(UnaryOperator<Operation> function) {
    return new GeneratorDecorators.Mapped(this, function);
  }

  /**
   * Returns a generator that retries each operation until it completes {@code ok}. It makes at most
   * {@code tries} attempts in total, and waits at least {@code pause} after a failure. Operations
   * run concurrently if enough threads are free, and a retry may use a different thread than the
   * first attempt.
   */
  default Generator untilOk(int tries, Duration pause) {
    return UntilOk.of(this, tries, pause.toNanos());
  }
}

package dev.faultline.workloads.generator;

/** The result of querying a generator: an invocation, pending, or done. */
public sealed interface Step {

  /** The shared instance of {@link Done}. */
  Done DONE = new Done();

  /**
   * An invocation to execute when it is due.
   *
   * @param invocation the invocation, on a free thread; its time may lie in the future
   * @param rest the generator to query once the invocation has been executed
   */
  record Emit(Invocation invocation, Generator rest) implements Step {}

  /**
   * The generator has nothing to invoke now, but may have later.
   *
   * @param rest the generator to query after the next event, or at {@code untilNanos} if that comes
   *     first
   * @param untilNanos the latest time to query again, in nanoseconds since the run began; {@link
   *     Long#MAX_VALUE} if only an event can change the result
   */
  record Pending(Generator rest, long untilNanos) implements Step {

    /** Returns a step that is pending until the next event. */
    public static Pending untilEvent(Generator rest) {
      return new Pending(rest, Long.MAX_VALUE);
    }
  }

  /** The generator is exhausted. */
  record Done() implements Step {}
}

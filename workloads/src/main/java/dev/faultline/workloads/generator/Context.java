package dev.faultline.workloads.generator;

import java.util.random.RandomGenerator;

/**
 * The state of the run that is passed to a generator. Valid only during the call, because the
 * random generator is mutable.
 *
 * @param nowNanos nanoseconds since the run began
 * @param threads every thread that the generator may use
 * @param free the subset of {@code threads} with no operation in flight
 * @param processes the mapping from threads to logical processes
 * @param random the only source of randomness that a generator may use
 */
public record Context(
    long nowNanos, ThreadSet threads, ThreadSet free, Processes processes, RandomGenerator random) {

  /** Returns the logical process that {@code thread} is currently running. */
  public int process(int thread) {
    return processes.of(thread);
  }

  /** Reports whether no thread has an operation in flight. */
  public boolean isIdle() {
    return free.size() == threads.size();
  }

  /** Returns this context restricted to the threads in {@code subset}. */
  public Context within(ThreadSet subset) {
    return new Context(nowNanos, threads.and(subset), free.and(subset), processes, random);
  }
}

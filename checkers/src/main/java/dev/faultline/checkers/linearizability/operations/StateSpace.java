package dev.faultline.checkers.linearizability.operations;

import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The states of an object and the distinct calls of one history, encoded as integers. */
public interface StateSpace {

  /** The result of {@code step} for a call that is illegal in the given state. */
  int IMPOSSIBLE = -1;

  /** The number of the initial state. */
  int INITIAL = 0;

  /** Returns the number of the indeterminate version of {@code call}, which has no result. */
  int asIndeterminate(int call);

  /** Returns the state after {@code call}, or {@link #IMPOSSIBLE}. */
  int step(int state, int call);

  boolean isReadOnly(int call);

  /** Returns whether {@code call} is legal in every state, like an unconditional write. */
  boolean isBlind(int call);

  /**
   * Returns whether {@code call} is legal in every state and takes every state to the same state.
   */
  boolean overwrites(int call);

  /** Returns the partition that {@code call} accesses, or null if it accesses several. */
  @Nullable Object partition(int call);

  /**
   * Returns a stateful predicate that starts in the initial state, applies each call passed to it,
   * and returns whether the call was legal.
   */
  IntPredicate replay();

  /**
   * Returns a state space that merges the states that {@code calls} cannot distinguish. All calls
   * keep their numbers.
   */
  StateSpace specializeTo(IntStream calls);

  long memoryBytes();
}

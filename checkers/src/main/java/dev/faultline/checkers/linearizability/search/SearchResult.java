package dev.faultline.checkers.linearizability.search;

/** The result of a search. */
public sealed interface SearchResult {

  /** Returns the number of configurations that the search explored. */
  long states();

  long peakBytes();

  /** Combines this result with that of another independent partition of the same object. */
  default SearchResult and(SearchResult other) {
    long sum = states() + other.states();
    long peak = Math.max(peakBytes(), other.peakBytes());
    return switch (rank() > other.rank() ? this : other) {
      case NotLinearizable(int completion, long _, long _) ->
          new NotLinearizable(completion, sum, peak);
      case BudgetExceeded exceeded ->
          new BudgetExceeded(exceeded.outOfMemory(), exceeded.completionsPassed(), sum, peak);
      case Linearizable _ -> new Linearizable(sum, peak);
    };
  }

  /**
   * Returns the precedence for combining results: the earliest violation, then an exhausted budget,
   * then success.
   */
  private long rank() {
    return switch (this) {
      case NotLinearizable(int completion, long _, long _) -> 2L + Integer.MAX_VALUE - completion;
      case BudgetExceeded _ -> 1;
      case Linearizable _ -> 0;
    };
  }

  record Linearizable(long states, long peakBytes) implements SearchResult {}

  /**
   * The history up to and including event {@code completion} is not linearizable. No shorter prefix
   * is known to be non-linearizable.
   */
  record NotLinearizable(int completion, long states, long peakBytes) implements SearchResult {}

  /**
   * The search ran out of time or memory after linearizing the history through {@code
   * completionsPassed} completions.
   */
  record BudgetExceeded(boolean outOfMemory, int completionsPassed, long states, long peakBytes)
      implements SearchResult {}
}

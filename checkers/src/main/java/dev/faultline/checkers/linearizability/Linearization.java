package dev.faultline.checkers.linearizability;

import dev.faultline.checkers.linearizability.operations.Limits;
import dev.faultline.checkers.linearizability.operations.Limits.BudgetExceededException;
import dev.faultline.checkers.linearizability.operations.Operations;
import dev.faultline.checkers.linearizability.operations.RegisterSpace;
import dev.faultline.checkers.linearizability.search.Search;
import dev.faultline.checkers.linearizability.search.SearchResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Decides whether the operations of one key are linearizable. Uses the model's specialized
 * algorithm if it can decide the history, and {@link Search} otherwise.
 */
final class Linearization {

  /** The number of likely completions to try before falling back to binary search. */
  private static final int GUESSES = 3;

  private Linearization() {}

  public static SearchResult decide(Operations operations, Limits limits) {
    return switch (decideWithoutSearch(operations)) {
      case ObjectAlgorithm.Ordered _ ->
          new SearchResult.Linearizable(0, operations.totalMemoryBytes());
      case ObjectAlgorithm.Contradiction contradiction ->
          new SearchResult.NotLinearizable(
              firstContradiction(
                  operations,
                  completionEventsOf(operations, contradiction.operations()).max().orElse(-1),
                  limits),
              0,
              operations.totalMemoryBytes());
      case ObjectAlgorithm.Undecided _ -> searchByPartition(operations, limits);
    };
  }

  public static ObjectAlgorithm.Conclusion decideWithoutSearch(Operations operations) {
    if (operations.space() instanceof RegisterSpace) {
      return ZoneAlgorithm.decide(operations);
    }
    return operations.space() instanceof ModelSpace<?> space
            && space.model() instanceof ObjectAlgorithm algorithm
        ? algorithm.decide(operations)
        : ObjectAlgorithm.UNDECIDED;
  }

  private static SearchResult searchByPartition(Operations operations, Limits limits) {
    SearchResult combined = new SearchResult.Linearizable(0, operations.totalMemoryBytes());
    for (int[] partition : partitions(operations)) {
      combined = combined.and(Search.run(operations.subset(partition), limits));
    }
    return combined instanceof SearchResult.NotLinearizable(int completion, long states, long bytes)
            && looksAhead(operations)
        ? new SearchResult.NotLinearizable(
            firstContradiction(operations, completion, limits), states, bytes)
        : combined;
  }

  /**
   * Groups the operations by partition of the object. Returns a single group if any call accesses
   * several partitions.
   */
  public static List<int[]> partitions(Operations operations) {
    Map<Object, List<Integer>> partitions = new LinkedHashMap<>();
    for (int i = 0; i < operations.size(); i++) {
      Object partition = operations.space().partition(operations.call(i));
      if (partition == null) {
        return List.of(IntStream.range(0, operations.size()).toArray());
      }
      partitions.computeIfAbsent(partition, _ -> new ArrayList<>()).add(i);
    }
    return partitions.values().stream()
        .map(partition -> partition.stream().mapToInt(i -> i).toArray())
        .toList();
  }

  /**
   * Returns the earliest completion at which the history prefix is known to be non-linearizable, or
   * a later one if time runs out. It is usually {@code likelyCompletion}, the last completion of
   * the witness, or the one before it, so these are tried before a binary search. It need not
   * belong to the witness: it may be the result that rules out the last explanation for the
   * witness.
   */
  private static int firstContradiction(
      Operations operations, int likelyCompletion, Limits limits) {
    int[] completions =
        completionEventsOf(operations, IntStream.range(0, operations.size())).sorted().toArray();
    int low = 0;
    int high = completions.length - 1;
    int guess = Math.min(Arrays.binarySearch(completions, likelyCompletion), high - 1);
    for (int tried = 0; low < high && !limits.isTimeUp(); tried++) {
      boolean guesses = tried < GUESSES && guess - tried >= low;
      int middle = guesses ? guess - tried : (low + high) >>> 1;
      if (isKnownNonLinearizable(operations.prefixUpTo(completions[middle]), limits)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return completions[high];
  }

  /**
   * Returns whether the reduced model uses results from later in the history, so that the search
   * can fail before the completion that actually causes the violation.
   */
  private static boolean looksAhead(Operations operations) {
    return operations.space() instanceof ModelSpace<?> space
        && space.model() instanceof ObjectAlgorithm
        && !operations.specialized().equals(operations);
  }

  private static IntStream completionEventsOf(Operations operations, IntStream operationIndexes) {
    return operationIndexes.filter(i -> !operations.isIndeterminate(i)).map(operations::completion);
  }

  private static boolean isKnownNonLinearizable(Operations operations, Limits limits) {
    try {
      return switch (decideWithoutSearch(operations)) {
        case ObjectAlgorithm.Ordered _ -> false;
        case ObjectAlgorithm.Contradiction _ -> true;
        // Cases that the zone algorithm leaves undecided are quick to search; those of other
        // algorithms may not be.
        case ObjectAlgorithm.Undecided _ ->
            (operations.space() instanceof RegisterSpace || looksAhead(operations))
                && Search.run(operations, limits) instanceof SearchResult.NotLinearizable;
      };
    } catch (BudgetExceededException _) {
      return false;
    }
  }

  /**
   * Returns a linearization of {@code operations} as history indexes of their invocations, omitting
   * the indeterminate operations that it does not need. Returns empty if none exists or the limits
   * are exceeded.
   *
   * <p>Most specialized algorithms construct a linearization as they decide. Otherwise the search
   * is repeated while recording its steps, which can exceed the remaining time or memory even
   * though the verdict did not. The linearization is verified by replaying it on the model.
   */
  public static Optional<int[]> order(Operations operations, Limits limits) {
    try {
      return findUnverifiedLinearization(operations, limits)
          .filter(order -> operations.isLinearization(order, limits))
          .map(order -> Arrays.stream(order).map(operations::invocation).toArray());
    } catch (BudgetExceededException | OutOfMemoryError _) {
      // No linearization can be shown, but the verdict stands.
      return Optional.empty();
    }
  }

  private static Optional<int[]> findUnverifiedLinearization(Operations operations, Limits limits) {
    return switch (decideWithoutSearch(operations)) {
      case ObjectAlgorithm.Ordered ordered -> Optional.of(ordered.order().get());
      case ObjectAlgorithm.Contradiction _ -> Optional.empty();
      case ObjectAlgorithm.Undecided _ -> searchOrder(operations, limits);
    };
  }

  /**
   * Searches for a linearization of each partition, and merges them by linearization point
   * (linearizability is local: Herlihy &amp; Wing 1990).
   */
  private static Optional<int[]> searchOrder(Operations operations, Limits limits) {
    long[] byPoint = new long[operations.size()];
    int[] linearized = new int[operations.size()];
    int count = 0;
    for (int[] partition : partitions(operations)) {
      Optional<int[]> order = Search.order(operations.subset(partition), limits);
      if (order.isEmpty()) {
        return Optional.empty();
      }
      int point = 0;
      for (int index : order.get()) {
        point = Math.max(point, operations.invocation(partition[index]));
        byPoint[count] = (long) point << Integer.SIZE | count;
        linearized[count++] = partition[index];
      }
    }
    Arrays.sort(byPoint, 0, count);
    return Optional.of(
        Arrays.stream(byPoint, 0, count).mapToInt(key -> linearized[(int) key]).toArray());
  }
}

package dev.faultline.checkers.transactions.search;

import dev.faultline.checkers.transactions.graph.Cycle;
import dev.faultline.checkers.transactions.models.Anomaly;
import java.util.List;

/**
 * A proof that some transactions have no order that satisfies a level.
 *
 * @param anomaly the anomaly that the transactions show, in whichever order they committed
 * @param members the transactions
 * @param isMinimal whether each member is needed; false only if the reduction was cut short
 * @param omitsSources whether sources of ambiguous reads that real time rules out are not among the
 *     members
 * @param cases cases that together cover every order; empty if they are too many to list
 */
public record Refutation(
    Anomaly anomaly,
    List<Integer> members,
    boolean isMinimal,
    boolean omitsSources,
    List<Case> cases)
    implements Outcome {

  /**
   * The forbidden cycle that some orders of the writes close.
   *
   * @param sources the writes that the ambiguous reads of the cycle are assumed to have observed
   * @param assumptions what these orders have in common
   * @param steps the cause of each edge of {@code cycle}
   */
  public record Case(
      List<Source> sources, List<Assumption> assumptions, Cycle cycle, List<Step> steps) {
    public boolean isUnconditional() {
      return sources.isEmpty() && assumptions.isEmpty();
    }
  }

  /**
   * The assumption that a read observed a write, which is negative for the initial state. Both are
   * micro-operations.
   */
  public record Source(int read, int write) {}

  /**
   * The assumption that one write precedes another to the same key, and hence that its transaction
   * commits first. Both are given as micro-operations.
   */
  public record Assumption(int earlierWrite, int laterWrite) {}

  /**
   * The micro-operations that cause an edge. They are negative for session and real-time order.
   *
   * @param isAssumed whether the edge depends on an assumption of its case
   */
  public record Step(int fromOperation, int toOperation, boolean isAssumed) {}
}

package dev.faultline.checkers.transactions.search;

import dev.faultline.checkers.transactions.graph.Cycle;
import dev.faultline.checkers.transactions.models.Anomaly;
import java.util.List;

/**
 * A proof that some transactions have no order that satisfies a level.
 *
 * @param anomaly the anomaly that the transactions show, in whichever order they committed
 * @param members the transactions
 * @param isMinimal whether each member is needed; false only if time ran out
 * @param cases cases that together cover every order; empty if they are too many to list
 */
public record Refutation(
    Anomaly anomaly, List<Integer> members, boolean isMinimal, List<Case> cases)
    implements Outcome {

  /**
   * The forbidden cycle that some orders of the writes close.
   *
   * @param assumptions what these orders have in common
   * @param steps the cause of each edge of {@code cycle}
   */
  public record Case(List<Assumption> assumptions, Cycle cycle, List<Step> steps) {}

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

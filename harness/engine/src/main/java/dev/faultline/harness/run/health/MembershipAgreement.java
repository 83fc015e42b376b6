package dev.faultline.harness.run.health;

import dev.faultline.checkers.recovery.Positions;
import dev.faultline.checkers.recovery.StatusPoll;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides when every node must know the current members. Before that, a majority of the nodes need
 * not be a quorum: a node may still be a learner, or may not have applied its own promotion.
 *
 * <p>The members are not queried. Instead, all nodes must apply entries that were written after
 * they were all members. In each <em>round</em>, they pass the highest position from its start.
 */
final class MembershipAgreement {
  /** A system may promote a new member by itself, some time after that has caught up. */
  private static final int ROUNDS_AFTER_CHANGE = 3;

  private final List<String> nodes;
  private final Predicate<String> isWitness;
  private final List<String> behind = new ArrayList<>();
  private int remainingRounds = 1;
  private long target;

  MembershipAgreement(List<String> nodes, Predicate<String> isWitness) {
    this.isWitness = isWitness;
    this.nodes = nodes;
  }

  boolean isReached() {
    return remainingRounds == 0;
  }

  void membersChanging() {
    remainingRounds = ROUNDS_AFTER_CHANGE;
    behind.clear();
  }

  void observe(StatusPoll poll) {
    if (!poll.nonMembers().isEmpty()) {
      membersChanging();
    }
    if (isReached()) {
      return;
    }
    Positions positions = poll.positions();
    if (behind.removeIf(
            node ->
                (isWitness.test(node) && positions.applied().containsKey(node))
                    || positions.applied().getOrDefault(node, target) > target)
        && behind.isEmpty()) {
      remainingRounds--;
    }
    if (behind.isEmpty() && poll.answers().size() == nodes.size()) {
      target = positions.target();
      behind.addAll(nodes);
      // Without positions, only the initial members can be relied on.
      if (positions.applied().isEmpty() && remainingRounds == 1) {
        remainingRounds = 0;
      }
    }
  }
}

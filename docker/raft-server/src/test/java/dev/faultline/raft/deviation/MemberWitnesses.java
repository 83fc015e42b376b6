package dev.faultline.raft.deviation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.consensus.Configuration.Member;
import dev.faultline.raft.consensus.Configuration.MemberType;
import dev.faultline.raft.consensus.MemberChange;
import dev.faultline.raft.consensus.MemberChange.Action;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.core.LocalGroup;
import dev.faultline.raft.core.LocalNode;
import dev.faultline.raft.core.LocalNode.Fate;
import dev.faultline.raft.core.RaftMessage.AppendRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Scenarios of members that come and go. */
final class MemberWitnesses {

  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");
  private static final NodeId N4 = new NodeId("n4");
  private static final NodeId N5 = new NodeId("n5");

  private static final Duration MOMENT = Duration.ofMillis(50);
  private static final Duration ELECTION = Duration.ofMillis(500);
  private static final Duration SOON = Duration.ofSeconds(2);

  static final List<Witness> ALL =
      List.of(
          Witness.of(
              "heed-removed-node", "n1 leads as before", MemberWitnesses::removedNodeReturns),
          Witness.among(
              LocalGroup.of(3).later(1),
              "count-learners",
              "which no quorum has on disk",
              MemberWitnesses::leaderIsLeftWithALearner),
          Witness.among(
              LocalGroup.of(3).later(2),
              "count-first-members",
              "which no quorum has on disk",
              MemberWitnesses::leaderIsLeftWithOneOfFour),
          Witness.among(
              LocalGroup.of(4).later(1),
              "change-before-own-commit",
              "lacks committed entry",
              MemberWitnesses::twoLeadersChangeTheSameMembers),
          Witness.of(
              "replace-in-place",
              "lacks committed entry",
              MemberWitnesses::memberComesBackWithoutItsDisk));

  private MemberWitnesses() {}

  private static void carryOut(LocalGroup group, LocalNode node, MemberChange change) {
    LocalNode.Proposal proposal = node.change(change);
    group.runUntil(change.toString(), () -> proposal.fate() == Fate.APPLIED, SOON);
  }

  private static MemberChange add(NodeId node, MemberType standing) {
    return new MemberChange(Action.ADD, new Member(node, 0, standing, List.of()));
  }

  private static void removedNodeReturns(LocalGroup group) {
    LocalNode leader = group.elect(1);
    group.favourNobody();
    group.isolate(group.node(3));
    carryOut(group, leader, new MemberChange(Action.REMOVE, N3, 0));
    group.run(ELECTION);
    group.network().heal();
    group.run(ELECTION);
    assertThat(leader.status().term()).as("n1 leads as before, in term 1").isEqualTo(1);
  }

  private static void leaderIsLeftWithALearner(LocalGroup group) {
    LocalNode leader = group.elect(1);
    carryOut(group, leader, add(N4, MemberType.LEARNER));
    group.node(4).startAnew();
    group.run(MOMENT);
    group.partition(leader, group.node(4));
    leader.propose("x");
    group.run(ELECTION);
  }

  private static void leaderIsLeftWithOneOfFour(LocalGroup group) {
    LocalNode leader = group.elect(1);
    for (int i = 4; i <= 5; i++) {
      LocalNode added = group.node(i);
      carryOut(group, leader, add(added.id(), MemberType.JOINING));
      added.startAnew();
      group.runUntil(
          added.id() + " votes",
          () -> leader.status().members().voters().contains(added.id()),
          SOON);
    }
    group.partition(leader, group.node(2));
    leader.propose("x");
    group.run(ELECTION);
  }

  /**
   * n1 lets n5 vote, and only n5 hears of it; n2 leads the others and removes n1. Then n1 and n5
   * are a majority with n4, and n2 and n3 were one without it (Ongaro, raft-dev, July 2015).
   */
  private static void twoLeadersChangeTheSameMembers(LocalGroup group) {
    LocalNode first = group.elect(1);
    carryOut(group, first, add(N5, MemberType.LEARNER));
    group.node(5).startAnew();
    group.run(ELECTION);
    long since =
        first.status().members().members().stream().mapToLong(Member::since).max().orElse(0);
    Set<NodeId> apart = Set.of(N1, N5);
    group
        .network()
        .drop((link, message) ->
            apart.contains(link.from()) != apart.contains(link.to())
                || (link.to().equals(N4) && message instanceof AppendRequest));
    first.change(new MemberChange(Action.PROMOTE, N5, since));
    group.run(MOMENT);
    LocalNode second = group.node(2);
    group.favour(second);
    group.runUntil("n2 leads", second::isLeader, SOON);
    second.change(new MemberChange(Action.REMOVE, N1, 0));
    second.propose("x");
    group.run(MOMENT);
    second.crash();
    group.node(3).crash();
    group.network().heal();
    group.favour(first);
    group.runUntil("n1 leads", first::isLeader, SOON);
  }

  /** n1 and n3 have x; n3 is replaced while n2 lags behind, and then n1 is gone. */
  private static void memberComesBackWithoutItsDisk(LocalGroup group) {
    LocalNode leader = group.elect(1);
    LocalNode replaced = group.node(3);
    group
        .network()
        .drop((link, message) ->
            link.to().equals(N2)
                && message instanceof AppendRequest request
                && !request.entries().isEmpty());
    LocalNode.Proposal x = leader.propose("x");
    group.runUntil("x is applied", () -> x.fate() == Fate.APPLIED, SOON);
    LocalNode.Proposal removal = leader.change(new MemberChange(Action.REMOVE, N3, 0));
    group.run(MOMENT);
    if (removal.fate() != Fate.APPLIED) { // Without n3, n2 is needed for it.
      group.network().heal();
      group.runUntil("n3 is removed", () -> removal.fate() == Fate.APPLIED, SOON);
    }
    leader.crash();
    replaced.startAnew();
    group.network().heal();
    group.favour(group.node(2));
    group.run(ELECTION);
  }
}

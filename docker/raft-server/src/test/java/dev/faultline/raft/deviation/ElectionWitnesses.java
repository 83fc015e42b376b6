package dev.faultline.raft.deviation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.core.LocalGroup;
import dev.faultline.raft.core.LocalNode;
import dev.faultline.raft.core.LocalNode.Fate;
import dev.faultline.raft.core.RaftMessage.AppendRequest;
import dev.faultline.raft.core.RaftMessage.VoteRequest;
import dev.faultline.raft.core.RaftMessage.VoteResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Scenarios of votes and terms. */
final class ElectionWitnesses {

  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");

  private static final Duration MESSAGE = Duration.ofMillis(1);
  private static final Duration TIMEOUT = Duration.ofMillis(250);
  private static final Duration ELECTION = Duration.ofMillis(500);

  private static final String TWO_VOTES = "n1 votes in term 1 for n2 and for n3";

  static final List<Witness> ALL =
      List.of(
          Witness.of("forget-vote", TWO_VOTES, ElectionWitnesses::voterRestarts),
          Witness.of("forget-term", TWO_VOTES, ElectionWitnesses::voterRestarts),
          Witness.of("clear-vote", TWO_VOTES, ElectionWitnesses::voterFollowsThenLosesTheLeader),
          Witness.of(
              "vote-before-flush",
              "n1 promises what is not on its disk: its vote for n2",
              ElectionWitnesses::voterCrashesBeforeItsDiskIsDone),
          Witness.of(
              "no-log-comparison",
              "leader n3 of term 2 lacks committed entry 2",
              ElectionWitnesses::laggardStands),
          Witness.of(
              "count-stale-votes",
              "two leaders in term 2: n3 and n1",
              ElectionWitnesses::voteOfAnEarlierTermArrives),
          Witness.among(
              LocalGroup.of(5),
              "count-votes-twice",
              "two leaders in term 1: n3 and n1",
              ElectionWitnesses::voteArrivesTwice),
          Witness.of(
              "half-quorum",
              "applies entry 1, which no quorum has on disk",
              ElectionWitnesses::allAreCutOff),
          Witness.of(
              "no-pre-vote", "n1 leads as before", ElectionWitnesses::nodeThatWasCutOffReturns),
          Witness.of(
              "no-quorum-check",
              "not within PT1S: a leader that hears the others",
              ElectionWitnesses::leaderIsDeaf));

  private ElectionWitnesses() {}

  /** Cuts all links and waits until each node would stand; messages are handed over by hand. */
  private static List<VoteResponse> byHand(LocalGroup group) {
    List<VoteResponse> votes = new ArrayList<>();
    group.onSend(message -> {
      if (message instanceof VoteResponse response && !response.preVote()) {
        votes.add(response);
      }
    });
    group.network().drop((link, message) -> true);
    group.run(TIMEOUT);
    return votes;
  }

  private static void campaign(LocalGroup group, long term, LocalNode... candidates) {
    for (LocalNode candidate : candidates) {
      for (LocalNode voter : group.nodes()) {
        candidate.receive(voter.id(), new VoteResponse(term, true, true));
      }
    }
    group.run(MESSAGE);
  }

  private static void ask(LocalGroup group, LocalNode voter, NodeId candidate, long term) {
    voter.receive(candidate, new VoteRequest(term, 0, 0, false));
    group.run(MESSAGE);
  }

  /** n2 and n3 both stand in term 1; n1 votes for n2, restarts, and is asked by n3. */
  private static void voterRestarts(LocalGroup group) {
    List<VoteResponse> votes = byHand(group);
    campaign(group, 1, group.node(2), group.node(3));
    ask(group, group.node(1), N2, 1);
    group.node(1).crash();
    group.node(1).start();
    ask(group, group.node(1), N3, 1);
    assertThat(votes).extracting(VoteResponse::granted).containsExactly(true, false);
  }

  /** n1 votes for n2 and follows it; when n2 is gone, n3's old request for a vote arrives. */
  private static void voterFollowsThenLosesTheLeader(LocalGroup group) {
    List<VoteResponse> votes = byHand(group);
    campaign(group, 1, group.node(2), group.node(3));
    ask(group, group.node(1), N2, 1);
    group.node(1).receive(N2, new AppendRequest(1, 0, 0, List.of(), 0, 1));
    group.run(TIMEOUT);
    ask(group, group.node(1), N3, 1);
    assertThat(votes).extracting(VoteResponse::granted).containsExactly(true, false);
  }

  /** n1's disk hangs while n2 asks for its vote; n1 crashes, and votes for n3. */
  private static void voterCrashesBeforeItsDiskIsDone(LocalGroup group) {
    List<VoteResponse> votes = byHand(group);
    group.node(1).disk().stall();
    ask(group, group.node(1), N2, 1);
    assertThat(votes).isEmpty();
    group.node(1).crash();
    group.node(1).start();
    ask(group, group.node(1), N3, 1);
    assertThat(votes).extracting(VoteResponse::granted).containsExactly(true);
  }

  /** n1 and n2 commit x without n3; then n3 and n2 are left. */
  private static void laggardStands(LocalGroup group) {
    LocalNode leader = group.elect(1);
    group.isolate(group.node(3));
    LocalNode.Proposal acknowledged = leader.propose("x");
    group.runUntil("x is committed", () -> acknowledged.fate() == Fate.APPLIED, ELECTION);
    leader.crash();
    group.network().heal();
    group.favour(group.node(3));
    group.run(ELECTION);
    group.favourNobody();
    group.runUntil("n2 leads", group.node(2)::isLeader, ELECTION);
  }

  /** n2's vote for n1 in term 1 is under way while n2 elects n3 in term 2, where n1 stands too. */
  private static void voteOfAnEarlierTermArrives(LocalGroup group) {
    List<VoteResponse> votes = byHand(group);
    campaign(group, 1, group.node(1));
    ask(group, group.node(2), N1, 1);
    VoteResponse late = votes.getLast();
    group.node(3).receive(N2, new VoteResponse(1, false, false));
    group.run(TIMEOUT);
    campaign(group, 2, group.node(1), group.node(3));
    ask(group, group.node(2), N3, 2);
    group.node(3).receive(N2, votes.getLast());
    assertThat(group.node(3).isLeader()).isTrue();
    group.node(1).receive(N2, late);
    assertThat(group.node(1).isLeader()).isFalse();
  }

  /** Three of five vote for n3; n2 votes for n1, and its answer arrives twice. */
  private static void voteArrivesTwice(LocalGroup group) {
    List<VoteResponse> votes = byHand(group);
    campaign(group, 1, group.node(1), group.node(3));
    for (LocalNode voter : List.of(group.node(4), group.node(5))) {
      ask(group, voter, N3, 1);
      group.node(3).receive(voter.id(), votes.getLast());
    }
    assertThat(group.node(3).isLeader()).isTrue();
    ask(group, group.node(2), N1, 1);
    group.node(1).receive(N2, votes.getLast());
    group.node(1).receive(N2, votes.getLast());
    assertThat(group.node(1).isLeader()).isFalse();
  }

  private static void allAreCutOff(LocalGroup group) {
    group.network().drop((link, message) -> true);
    group.run(ELECTION);
    assertThat(group.leader()).isEmpty();
  }

  private static void nodeThatWasCutOffReturns(LocalGroup group) {
    LocalNode leader = group.elect(1);
    group.isolate(group.node(3));
    group.run(ELECTION);
    group.network().heal();
    group.run(ELECTION);
    assertThat(leader.status().term()).as("n1 leads as before, in term 1").isEqualTo(1);
    assertThat(leader.isLeader()).isTrue();
  }

  /** n1's heartbeats reach the others, and nothing reaches n1. */
  private static void leaderIsDeaf(LocalGroup group) {
    group.elect(1);
    group.favourNobody();
    group.network().cut(N2, N1);
    group.network().cut(N3, N1);
    group.runUntil(
        "a leader that hears the others",
        () -> group.node(2).isLeader() || group.node(3).isLeader(),
        Duration.ofSeconds(1));
  }
}

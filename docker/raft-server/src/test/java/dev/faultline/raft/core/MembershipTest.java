package dev.faultline.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Configuration.Member;
import dev.faultline.raft.consensus.Configuration.MemberType;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Consensus.Role;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.MemberChange;
import dev.faultline.raft.consensus.MemberChange.Action;
import dev.faultline.raft.consensus.MemberChange.Refusal;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.core.LocalNode.Fate;
import dev.faultline.raft.core.RaftMessage.VoteResponse;
import dev.faultline.raft.requests.Remembered;
import dev.faultline.raft.requests.SessionTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Members that come and go (thesis, chapter 4), and leadership that is handed over (3.10), beyond
 * what the transcript {@code members.txt} tells.
 */
class MembershipTest {

  private static final Duration SOON = Duration.ofSeconds(1);

  private final LocalGroup group = LocalGroup.of(3).later(2).start();
  private final LocalNode leader = group.elect(1);

  @Test
  void aLearnerHasNoPartInMajorities() {
    carryOut(leader, add(4, MemberType.LEARNER));
    group.node(4).startAnew();
    group.runUntil("n4 follows", () -> group.node(4).status().leader() != null, SOON);
    group.partition(leader, group.node(4));
    LocalNode.Proposal proposal = leader.propose("x");
    group.run(Duration.ofMillis(80));
    assertThat(proposal.fate()).isEqualTo(Fate.WAITING);
    group.favourNobody();
    group.run(SOON);
    assertThat(leader.isLeader()).isFalse();
    assertThat(group.node(4).status().role()).isEqualTo(Role.FOLLOWER);
  }

  /** It would wait for its own disk, and then for the news all the same. */
  @Test
  void aLearnerIsNotSentTheLeadersDurableIndex() {
    carryOut(leader, add(4, MemberType.LEARNER));
    group.node(4).startAnew();
    group.runUntil("n4 follows", () -> group.node(4).status().leader() != null, SOON);
    List<NodeId> told = new ArrayList<>();
    group
        .network()
        .drop((link, message) -> {
          if (message instanceof RaftMessage.Stored) {
            told.add(link.to());
          }
          return false;
        });
    carryOut(group.node(2), "x");
    carryOut(group.node(4), "y");
    assertThat(told).contains(id(2)).doesNotContain(id(4));
  }

  @Test
  void leadershipMovesWithoutATimeout() {
    group.favourNobody();
    long before = group.nowNanos();
    carryOut(leader, new MemberChange(Action.LEAD, id(3), 0));
    assertThat(group.node(3).isLeader()).isTrue();
    assertThat(Duration.ofNanos(group.nowNanos() - before))
        .isLessThan(group.config().electionTimeout());
  }

  @Test
  void aLeaderThatEndsMakesWayAndLeavesNothingInTheLog() {
    group.favourNobody();
    leader.transfer();
    group.runUntil(
        "another one leads",
        () -> group.leader().filter(node -> node != leader).isPresent(),
        group.config().electionTimeout());
    assertThat(group.leader().orElseThrow().log())
        .noneMatch(entry -> entry.payload() instanceof Entry.Payload.Command);
  }

  /** n1 removes n3 while it is cut off; n2 and n3 go on without that. */
  @Test
  void membersAreAsBeforeWhenTheirEntryIsCut() {
    group.isolate(leader);
    leader.change(new MemberChange(Action.REMOVE, id(3), 0));
    assertThat(leader.members().voters()).containsExactly(id(1), id(2));
    group.run(group.config().requestTimeout());
    group.favour(group.node(2));
    group.runUntil("n2 leads", () -> group.node(2).isLeader(), SOON);
    group.network().heal();
    carryOut(group.node(2), "x");
    group.runUntil("n1 has x", () -> leader.state().contains("x"), SOON);
    assertThat(leader.status().members().voters()).containsExactly(id(1), id(2), id(3));
    group.isolate(group.node(2));
    group.favour(leader);
    group.runUntil("n1 leads with n3's vote", leader::isLeader, SOON);
  }

  /** n3 and n2 are removed while they are cut off, and n1 does not lead without a break. */
  @Test
  void membersThatWereAwayHearThatTheyWereRemoved() {
    group.isolate(group.node(3));
    carryOut(leader, new MemberChange(Action.REMOVE, id(3), 0));
    group.isolate(group.node(2));
    carryOut(leader, new MemberChange(Action.REMOVE, id(2), 0));
    group.favourNobody();
    leader.crash();
    leader.start();
    group.runUntil("n1 leads alone", leader::isLeader, SOON);
    group.network().heal();
    for (LocalNode removed : List.of(group.node(2), group.node(3))) {
      group.runUntil(
          removed.id() + " knows",
          () -> removed.status().members().voters().equals(Set.of(id(1))),
          SOON);
    }
    assertThat(leader.isLeader()).isTrue();
  }

  @Test
  void changesThatWouldBreakTheClusterAreRefused() {
    assertThat(refusal(leader, add(2, MemberType.JOINING))).isEqualTo(Refusal.EXISTS);
    assertThat(refusal(leader, new MemberChange(Action.REMOVE, id(4), 0)))
        .isEqualTo(Refusal.NOT_FOUND);
    assertThat(refusal(leader, new MemberChange(Action.REMOVE, id(3), 7)))
        .isEqualTo(Refusal.NOT_FOUND);
    assertThat(refusal(leader, new MemberChange(Action.PROMOTE, id(3), 0)))
        .isEqualTo(Refusal.NO_LEARNER);
    group.node(3).crash();
    group.run(SOON);
    assertThat(refusal(leader, add(4, MemberType.JOINING))).isEqualTo(Refusal.UNHEALTHY);
    assertThat(refusal(leader, new MemberChange(Action.LEAD, id(3), 0)))
        .isEqualTo(Refusal.UNHEALTHY);
    assertThat(refusal(leader, new MemberChange(Action.REMOVE, id(2), 0)))
        .isEqualTo(Refusal.UNHEALTHY);
    carryOut(leader, new MemberChange(Action.REMOVE, id(3), 0));
    carryOut(leader, new MemberChange(Action.REMOVE, id(2), 0));
    assertThat(refusal(leader, new MemberChange(Action.REMOVE, id(1), 0)))
        .isEqualTo(Refusal.LAST_VOTER);
    carryOut(leader, "alone");
  }

  /** What the removed n3 had acknowledged says nothing of the new one, however late it arrives. */
  @Test
  void lateAnswersOfAnEarlierMemberDoNotCount() {
    Solo solo = Solo.fresh(3).leadAndCommit(id(2), id(3));
    solo.pass(Solo.HEARTBEAT_NANOS);
    long round = solo.sent(RaftMessage.AppendRequest.class).getFirst().round();
    decide(solo, 1, new MemberChange(Action.REMOVE, id(3), 0));
    decide(solo, 2, add(3, MemberType.LEARNER));
    long last = solo.status().lastLogIndex();
    long since = Objects.requireNonNull(solo.status().members().member(id(3))).since();
    solo.acknowledge(id(3), last, round);
    decide(solo, 3, new MemberChange(Action.PROMOTE, id(3), since));
    assertThat(solo.status().members().voters()).containsExactly(id(1), id(2));
    solo.pass(Solo.HEARTBEAT_NANOS);
    solo.acknowledge(id(3), last, solo.sent(RaftMessage.AppendRequest.class).getFirst().round());
    decide(solo, 4, new MemberChange(Action.PROMOTE, id(3), since));
    assertThat(solo.status().members().voters()).containsExactly(id(1), id(2), id(3));
  }

  /** Without n2, n1 would be left with n3, which may be dead. */
  @Test
  void aNewLeaderLetsNoneGoBeforeItHasHeardTheOthers() {
    Solo solo = Solo.fresh(3).leadAndCommit(id(2));
    solo.step(new Input.Propose(1, new MemberChange(Action.REMOVE, id(2), 0).toBytes()));
    Entry decision = solo.all(Effect.Persist.class).getLast().entries().getLast();
    assertThat(decision.payload())
        .isInstanceOfSatisfying(
            Entry.Payload.Command.class,
            logged ->
                assertThat(MemberChange.read(logged.command()).refusal())
                    .isEqualTo(Refusal.UNHEALTHY));
  }

  /** Until n2 was removed it was a majority with n1, and n3 had not been heard for long. */
  @Test
  void aLeaderMakesWayInTimeAfterWhomItHeardWasRemoved() {
    Solo solo = Solo.fresh(3).leadAndCommit(id(2), id(3));
    solo.pass(Solo.HEARTBEAT_NANOS);
    long last = solo.status().lastLogIndex();
    solo.acknowledge(id(3), last, solo.sent(RaftMessage.AppendRequest.class).getFirst().round());
    long heardNanos = solo.nowNanos();
    while (solo.nowNanos() - heardNanos < Solo.ELECTION_NANOS - 2 * Solo.HEARTBEAT_NANOS) {
      solo.pass(Solo.HEARTBEAT_NANOS);
      solo.acknowledge(id(2), last, solo.sent(RaftMessage.AppendRequest.class).getFirst().round());
    }
    decide(solo, 1, new MemberChange(Action.REMOVE, id(2), 0));
    assertThat(solo.status().role()).isEqualTo(Role.LEADER);
    solo.pass(2 * Solo.HEARTBEAT_NANOS);
    assertThat(solo.status().role()).isEqualTo(Role.FOLLOWER);
  }

  /** The client hears the first answer, so a copy must not come to another one. */
  @Test
  void aCopyOfARefusedChangeIsNotDecidedAnew() {
    Solo solo = Solo.fresh(3).leadAndCommit(id(2), id(3));
    decide(solo, 1, new MemberChange(Action.REMOVE, id(3), 0));
    decide(solo, 2, add(3, MemberType.LEARNER));
    long since = Objects.requireNonNull(solo.status().members().member(id(3))).since();
    var promotion = new MemberChange(Action.PROMOTE, id(3), since);
    var sentTwice =
        new RaftMessage.ForwardProposal(
            solo.status().term(),
            new Entry.Payload.Command(new ProposalId(id(2), 1, 1, 1), promotion.toBytes()));
    solo.receive(id(2), sentTwice).persisted();
    long refusal = solo.status().lastLogIndex();
    solo.pass(Solo.HEARTBEAT_NANOS);
    solo.acknowledge(id(3), refusal, solo.sent(RaftMessage.AppendRequest.class).getFirst().round());
    solo.receive(id(2), sentTwice);
    assertThat(solo.status().lastLogIndex()).isEqualTo(refusal);
    solo.acknowledge(id(2), refusal, 0).pass(Solo.HEARTBEAT_NANOS);
    assertThat(solo.status().appliedIndex()).isEqualTo(refusal);
    assertThat(solo.status().lastLogIndex()).isEqualTo(refusal);
  }

  /** n1 has two votes of five when it hears that n3, n4 and n5 have gone on without both. */
  @Test
  void votesOfEarlierMembersElectNoLeader() {
    Solo solo = Solo.fresh(5).pass(2 * Solo.ELECTION_NANOS);
    solo.receive(id(2), new VoteResponse(1, true, true));
    solo.receive(id(3), new VoteResponse(1, true, true)).persisted();
    assertThat(solo.status().role()).isEqualTo(Role.CANDIDATE);
    solo.receive(id(2), new VoteResponse(1, true, false));
    var members = new Configuration(5, new Configuration(List.of(id(3), id(4), id(5))).members());
    byte[] remembered = new Remembered(1, new SessionTable(), members).toBytes(true);
    solo.step(new Input.SnapshotReceived(new Snapshot(7, 1, remembered, List.of())));
    solo.receive(id(3), new VoteResponse(1, true, false));
    assertThat(solo.status().role()).isEqualTo(Role.FOLLOWER);
  }

  private static void decide(Solo solo, long sequence, MemberChange change) {
    solo.step(new Input.Propose(sequence, change.toBytes())).persisted();
    solo.acknowledge(id(2), solo.status().lastLogIndex(), 0);
  }

  /** Each node is removed, loses its disk and is added again, one after the other. */
  @Test
  void everyMemberIsReplaced() {
    group.favourNobody();
    carryOut(leader, "x");
    for (int i = 1; i <= 3; i++) {
      int number = i;
      LocalNode other = group.node(i % 3 + 1);
      carryOut(other, new MemberChange(Action.REMOVE, id(i), 0));
      group.node(i).crash();
      carryOut(other, add(i, MemberType.JOINING));
      group.node(i).startAnew();
      group.runUntil("it votes", () -> standing(number) == MemberType.VOTER, SOON);
    }
    for (LocalNode node : group.nodes().stream().limit(3).toList()) {
      group.runUntil("it can write", () -> votes(node, 1), SOON);
      carryOut(node, "written at " + node.id());
      assertThat(node.state()).contains("x");
    }
  }

  // ---- how

  private static NodeId id(int number) {
    return new NodeId("n" + number);
  }

  private static MemberChange add(int number, MemberType standing) {
    return new MemberChange(Action.ADD, new Member(id(number), 0, standing, List.of()));
  }

  private void carryOut(LocalNode node, MemberChange change) {
    assertThat(refusal(node, change)).isNull();
  }

  private void carryOut(LocalNode node, String command) {
    LocalNode.Proposal proposal = node.propose(command);
    group.runUntil(command, () -> proposal.fate() == Fate.APPLIED, SOON);
  }

  /** Has {@code change} decided, and returns why it is refused; null if it is not. */
  private @Nullable Refusal refusal(LocalNode node, MemberChange change) {
    LocalNode.Proposal proposal = node.change(change);
    group.runUntil(change.toString(), () -> proposal.fate() == Fate.APPLIED, SOON);
    for (Entry entry : node.log().reversed()) {
      if (entry.payload() instanceof Entry.Payload.Command(var _, byte[] command)
          && MemberChange.isMemberChange(command)
          && MemberChange.read(command).member().equals(change.member())) {
        return MemberChange.read(command).refusal();
      }
    }
    throw new AssertionError("it was not decided");
  }

  private Member member(int number) {
    return Objects.requireNonNull(
        group.leader().orElseThrow().members().member(id(number)), "no member");
  }

  private MemberType standing(int number) {
    return member(number).type();
  }

  private static boolean votes(LocalNode node, int number) {
    return node.status().members().voters().contains(id(number));
  }
}

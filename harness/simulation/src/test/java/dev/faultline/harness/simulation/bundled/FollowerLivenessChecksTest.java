package dev.faultline.harness.simulation.bundled;

import static dev.faultline.harness.simulation.bundled.JudgedNode.entry;

import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.core.RaftMessage;
import dev.faultline.raft.core.RaftProtocol.HardState;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * What a node owes those that ask it: kept by the first lines of a test, and broken by the last.
 */
class FollowerLivenessChecksTest {

  private final SharedMachines machines = new SharedMachines();
  private final JudgedNode n1 = new JudgedNode("n1", machines);
  private final JudgedNode n2 = new JudgedNode("n2", machines);
  private final JudgedNode n3 = new JudgedNode("n3", machines);

  @Test
  void aNodeThatHearsNoLeaderVotesForALogAsGoodAsItsOwn() {
    RaftMessage.VoteRequest asks = new RaftMessage.VoteRequest(2, 1, 1, false);
    n1.term(1, null).appends(entry(1, 1, 'a')).syncs();
    n1.isAsked("n2", new RaftMessage.VoteRequest(2, 0, 0, false)); // Its log is worse.
    SharedMachines.assertBreaks(ServerInvariant.VOTES_IF_IT_CAN, () -> n1.isAsked("n2", asks));
    n1.isAsked(
        "n2", asks, new Effect.Persist(1, new HardState(2, new NodeId("n2")), null, List.of()));
    n1.isAsked("n3", asks); // It has voted.
  }

  @Test
  void aNodeThatHearsNoLeaderWouldVoteForALogAsGoodAsItsOwn() {
    RaftMessage.VoteRequest asks = new RaftMessage.VoteRequest(2, 1, 1, true);
    n1.term(1, null).appends(entry(1, 1, 'a'));
    n1.isAsked(
        "n2", asks, new Effect.Send(new NodeId("n2"), new RaftMessage.VoteResponse(2, true, true)));
    SharedMachines.assertBreaks(ServerInvariant.VOTES_IF_IT_CAN, () -> n1.isAsked("n2", asks));
  }

  @Test
  void aNodeMustAnswerALeaderOfAnEarlierTerm() {
    n1.term(3, null).receives("n2", heartbeat(2, 1), toSecond(answer(3, false, 1)));
    SharedMachines.assertBreaks(
        ServerInvariant.ANSWERS_LEADERS, () -> n1.receives("n2", heartbeat(2, 2)));
  }

  @Test
  void aNodeAnswersEachRoundOfHeartbeatsOnceItsTermIsDurable() {
    n1.term(2, null).receives("n2", heartbeat(2, 1));
    n1.takes(new Input.Persisted(1), toSecond(answer(2, true, 1)));
    n1.receives("n2", heartbeat(2, 1)); // The same once more.
    n1.receives("n2", heartbeat(2, 2), toSecond(answer(2, true, 2)));
    SharedMachines.assertBreaks(
        ServerInvariant.ANSWERS_LEADERS, () -> n1.receives("n2", heartbeat(2, 3)));
  }

  @Test
  void aSnapshotTakesThePlaceOfNoEntryThatFollowsIt() {
    n1.term(2, "n1").leads().appends(entry(1, 2, 'a'), entry(2, 2, 'b')).syncs();
    n2.appends(entry(1, 2, 'a'), entry(2, 2, 'b')).syncs();
    n1.commits(2);
    Snapshot snapshot = new Snapshot(1, 2, new byte[0], List.of());
    Input arrived = new Input.SnapshotReceived(snapshot);
    Effect taken = new Effect.Persist(2, null, snapshot, List.of());
    n3.appends(entry(1, 1, 'x'), entry(2, 1, 'y')).takes(arrived, taken); // Those lead elsewhere.
    SharedMachines.assertBreaks(
        ServerInvariant.KEEPS_LATER_ENTRIES, () -> n2.takes(arrived, taken));
  }

  private static RaftMessage heartbeat(long term, long round) {
    return new RaftMessage.AppendRequest(term, 0, 0, List.of(), 0, round);
  }

  private static RaftMessage answer(long term, boolean accepted, long round) {
    return new RaftMessage.AppendResponse(term, accepted, 0, 0, 0, round);
  }

  private static Effect toSecond(RaftMessage message) {
    return new Effect.Send(new NodeId("n2"), message);
  }
}

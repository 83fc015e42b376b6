package dev.faultline.harness.simulation.bundled;

import static dev.faultline.harness.simulation.bundled.JudgedNode.entry;

import dev.faultline.raft.consensus.BootState.Snapshot;
import dev.faultline.raft.consensus.Configuration;
import dev.faultline.raft.consensus.Consensus.Effect;
import dev.faultline.raft.consensus.Consensus.Input;
import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.Entry.ProposalId;
import dev.faultline.raft.consensus.MemberChange;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.core.RaftMessage;
import dev.faultline.raft.core.RaftProtocol.HardState;
import dev.faultline.raft.requests.Remembered;
import dev.faultline.raft.requests.SessionTable;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each promise, kept by the first lines of a test and broken by the last. */
class RaftInvariantsTest {

  private final SharedMachines machines = new SharedMachines();
  private final JudgedNode n1 = new JudgedNode("n1", machines);
  private final JudgedNode n2 = new JudgedNode("n2", machines);
  private final JudgedNode n3 = new JudgedNode("n3", machines);

  @Test
  void aNodeVotesOnceInATerm() {
    n1.term(3, "n2").syncs().sends("n2", new RaftMessage.VoteResponse(3, true, false));
    SharedMachines.assertBreaks(
        ServerInvariant.ONE_VOTE,
        () -> n1.sends("n3", new RaftMessage.VoteResponse(3, true, false)));
  }

  @Test
  void aTermHasOneLeader() {
    RaftMessage heartbeat = new RaftMessage.AppendRequest(3, 0, 0, List.of(), 0, 1);
    n1.sends("n2", heartbeat);
    SharedMachines.assertBreaks(ServerInvariant.ELECTION_SAFETY, () -> n2.sends("n1", heartbeat));
  }

  @Test
  void aLeaderHasTheVotesOfAMajority() {
    n2.term(3, "n1").syncs().sends("n1", new RaftMessage.VoteResponse(3, true, false));
    n1.term(3, "n1").leadsAnyway();
    n3.term(4, "n1").syncs().sends("n1", new RaftMessage.VoteResponse(4, true, false));
    n2.term(5, "n2");
    SharedMachines.assertBreaks(ServerInvariant.MAJORITY_ELECTS, n2::leadsAnyway);
  }

  @Test
  void aNodeAsksBeforeItOpensATerm() {
    RaftMessage asks = new RaftMessage.VoteRequest(2, 0, 0, false);
    n3.sends("n1", new RaftMessage.VoteResponse(2, true, true));
    n1.term(2, "n1").syncs().sends("n2", asks);
    n2.term(2, "n2").syncs();
    SharedMachines.assertBreaks(ServerInvariant.PRE_VOTE, () -> n2.sends("n1", asks));
  }

  @Test
  void aLeaderMakesWayThatNobodyAnswers() {
    n1.term(1, "n1").leads();
    for (int i = 0; i < 5; i++) {
      n1.waits(JudgedNode.ELECTION_TIMEOUT).hears(i % 2 == 0 ? "n2" : "n3", 0);
    }
    n1.waits(JudgedNode.ELECTION_TIMEOUT.multipliedBy(2));
    SharedMachines.assertBreaks(ServerInvariant.CHECK_QUORUM, () -> n1.waits(Duration.ofMillis(1)));
  }

  @Test
  void aLeaderCommitsWhatAMajorityHas() {
    n1.term(1, "n1").leads().appends(entry(1, 1, 'a')).syncs();
    n2.appends(entry(1, 1, 'a')).syncs();
    n1.hears("n2", 1).waits(JudgedNode.ELECTION_TIMEOUT);
    SharedMachines.assertBreaks(
        ServerInvariant.COMMITS_WHAT_IT_CAN, () -> n1.waits(JudgedNode.ELECTION_TIMEOUT));
  }

  @Test
  void aLeaderSpeaksToEveryMember() {
    n1.term(1, "n1").leads();
    n1.waits(JudgedNode.ELECTION_TIMEOUT).waits(JudgedNode.ELECTION_TIMEOUT).hears("n2", 0);
    SharedMachines.assertBreaks(
        ServerInvariant.MEMBERS_GET_ENTRIES, () -> n1.keepsStill(JudgedNode.ELECTION_TIMEOUT));
  }

  @Test
  void aMemberThatAnswersGetsEntries() {
    n1.term(1, "n1").leads().appends(entry(1, 1, 'a')).syncs();
    n2.appends(entry(1, 1, 'a')).syncs();
    n1.hears("n2", 1).commits(1);
    for (int i = 0; i < 20; i++) {
      n1.hears("n3", 0).waits(JudgedNode.ELECTION_TIMEOUT);
    }
    SharedMachines.assertBreaks(
        ServerInvariant.MEMBERS_GET_ENTRIES,
        () -> n1.hears("n3", 0).waits(JudgedNode.ELECTION_TIMEOUT));
  }

  @Test
  void aMemberThatAnswersLearnsWhatIsCommitted() {
    n1.term(1, "n1").leads().appends(entry(1, 1, 'a')).syncs();
    n2.appends(entry(1, 1, 'a')).syncs();
    n3.appends(entry(1, 1, 'a')).syncs();
    n1.hears("n2", 1).commits(1);
    n2.commits(1);
    for (int i = 0; i < 20; i++) {
      n1.hears("n2", 1).hears("n3", 1).waits(JudgedNode.ELECTION_TIMEOUT);
    }
    SharedMachines.assertBreaks(
        ServerInvariant.MEMBERS_GET_ENTRIES,
        () -> n1.hears("n3", 1).waits(JudgedNode.ELECTION_TIMEOUT));
  }

  @Test
  void theCommitIndexMustNotDecrease() {
    commitTwoEntries();
    SharedMachines.assertBreaks(ServerInvariant.COMMITTED_STAYS, () -> n1.commits(1));
  }

  @Test
  void aReadSeesWhatWasCommittedBefore() {
    commitTwoEntries();
    RaftMessage early = new RaftMessage.ReadIndexResponse(2, 7, 1);
    n2.takes(new Input.Read(7)).receives("n1", early, new Effect.ReadReady(7, 2));
    n2.takes(new Input.Read(8));
    SharedMachines.assertBreaks(
        ServerInvariant.READS_ARE_CURRENT,
        () -> n2.receives("n1", early, new Effect.ReadReady(8, 1)));
  }

  @Test
  void aLeaderAnswersReadsThatAMajorityHasConfirmed() {
    commitTwoEntries();
    n1.applies(2, new Configuration(Stream.of("n1", "n2", "n3").map(NodeId::new).toList()));
    confirmsRound(1);
    n1.takes(new Input.Read(7)).takes(new Input.Read(8), new Effect.ReadReady(7, 2));
    confirmsRound(2);
    SharedMachines.assertBreaks(ServerInvariant.READS_ARE_ANSWERED, () -> confirmsRound(3));
    n1.takes(new Input.Tick(), new Effect.ReadReady(8, 2));
    confirmsRound(4);
    confirmsRound(5);
  }

  @Test
  void aLeaderTakesWhatClientsPropose() {
    commitTwoEntries();
    n1.applies(2, new Configuration(Stream.of("n1", "n2", "n3").map(NodeId::new).toList()));
    for (int round = 1; round <= 5; round++) {
      confirmsRound(round);
    }
    n1.owes(1);
    for (int round = 6; round <= 7; round++) {
      confirmsRound(round);
    }
    SharedMachines.assertBreaks(ServerInvariant.TAKES_PROPOSALS, () -> confirmsRound(8));
  }

  private void confirmsRound(long round) {
    n1.sends("n2", new RaftMessage.AppendRequest(2, 0, 0, List.of(), 2, round));
    n1.receives("n2", new RaftMessage.AppendResponse(2, true, 2, 0, 0, round));
    n1.waits(JudgedNode.ELECTION_TIMEOUT);
  }

  @Test
  void aNodesMembersAreThoseOfTheEntriesThatItHasApplied() {
    Configuration two = Objects.requireNonNull(MemberChange.configurationOf(removal(1, 1)));
    n1.appends(removal(1, 1)).applies(1, two);
    n2.appends(removal(1, 1));
    SharedMachines.assertBreaks(ServerInvariant.MEMBERS_OF_LOG, () -> n2.applies(0, two));
  }

  @Test
  void aLeaderCommitsWithAnEntryOfItsOwnTerm() {
    for (JudgedNode node : List.of(n1, n2, n3)) {
      node.appends(entry(1, 1, 'a')).syncs();
    }
    n1.term(2, "n1").leads().appends(entry(2, 2, 'b')).syncs();
    SharedMachines.assertBreaks(ServerInvariant.COMMITS_OWN_TERM, () -> n1.commits(1));
    n2.appends(entry(2, 2, 'b')).syncs();
    n1.commits(2);
  }

  /** Lets n1 lead term 2 and commit two entries, which n2 has too. */
  private void commitTwoEntries() {
    n1.term(2, "n1").leads().appends(entry(1, 2, 'a'), entry(2, 2, 'b')).syncs();
    n2.term(2, "n1").appends(entry(1, 2, 'a'), entry(2, 2, 'b')).syncs();
    n1.commits(2);
  }

  @Test
  void aSnapshotStandsForCommittedEntries() {
    commitTwoEntries();
    n3.takesSnapshot(2, 2).syncs().commits(2);
    n1.appends(entry(3, 2, 'c'));
    SharedMachines.assertBreaks(ServerInvariant.COMMITTED_SNAPSHOT, () -> n3.takesSnapshot(3, 2));
  }

  @Test
  void aSnapshotHasTheMembersOfItsLastEntry() {
    Configuration two = Objects.requireNonNull(MemberChange.configurationOf(removal(2, 1)));
    byte[] state = new Remembered(1, new SessionTable(), two).toBytes(true);
    n1.appends(entry(1, 1, 'a'), removal(2, 1))
        .promises
        .onSnapshot(new Snapshot(2, 1, state, List.of()));
    SharedMachines.assertBreaks(
        ServerInvariant.SAME_SNAPSHOT,
        () -> n1.promises.onSnapshot(new Snapshot(1, 1, state, List.of())));
  }

  @Test
  void aSnapshotHasTheTermOfItsLastEntry() {
    Configuration two = Objects.requireNonNull(MemberChange.configurationOf(removal(1, 1)));
    byte[] state = new Remembered(1, new SessionTable(), two).toBytes(true);
    n1.appends(removal(1, 1), entry(2, 2, 'a'))
        .promises
        .onSnapshot(new Snapshot(1, 1, state, List.of()));
    SharedMachines.assertBreaks(
        ServerInvariant.SAME_SNAPSHOT,
        () -> n1.promises.onSnapshot(new Snapshot(1, 2, state, List.of())));
  }

  @Test
  void aSnapshotTakesNoNodeBack() {
    commitTwoEntries();
    n2.commits(2);
    SharedMachines.assertBreaks(ServerInvariant.COMMITTED_SNAPSHOT, () -> n2.takesSnapshot(1, 2));
  }

  @Test
  void aSnapshotIsACopyOfItsEntriesOnceItIsOnTheDisk() {
    commitTwoEntries();
    RaftMessage acknowledges = new RaftMessage.AppendResponse(2, true, 2, 0, 0, 1);
    n3.term(2, "n1").syncs().takesSnapshot(2, 2);
    SharedMachines.assertBreaks(
        ServerInvariant.PERSISTENT_STATE, () -> n3.sends("n1", acknowledges));
    n3.syncs().sends("n1", acknowledges);
  }

  @Test
  void aNodeRemovesWhatASnapshotStandsFor() {
    n1.term(1, null);
    for (int index = 1; index <= 3; index++) {
      n1.appends(entry(index, 1, 'a')).syncs().givesUp(index);
    }
    SharedMachines.assertBreaks(
        ServerInvariant.LOG_COMPACTION, () -> n1.restartsWith(new HardState(1, null), 3));
  }

  /**
   * The file that had entries 4 and 5 once, in another life, goes when the log is as long again.
   */
  @Test
  void aFileStaysUntilTheLogIsAsLongAsWhenTheFileEnded() {
    n1.term(1, null);
    for (int index = 1; index <= 5; index++) {
      n1.appends(entry(index, 1, 'a'));
    }
    n1.syncs().term(2, null).appends(entry(3, 2, 'b')).syncs();
    n1.restartsWith(new HardState(2, null), 3);
    for (int index = 3; index <= 5; index++) {
      n1.appends(entry(index, 2, 'b')).syncs().givesUp(index);
    }
    n1.restartsWith(new HardState(2, null), 5);
  }

  @Test
  void aVoteIsOnTheDiskFirst() {
    n1.term(3, "n2");
    SharedMachines.assertBreaks(
        ServerInvariant.PERSISTENT_STATE,
        () -> n1.sends("n2", new RaftMessage.VoteResponse(3, true, false)));
  }

  @Test
  void anAcknowledgedEntryIsOnTheDiskFirst() {
    n1.term(1, null).appends(entry(1, 1, 'a')).syncs();
    n1.sends("n2", new RaftMessage.AppendResponse(1, true, 1, 0, 0, 1));
    n1.appends(entry(2, 1, 'b'));
    SharedMachines.assertBreaks(
        ServerInvariant.PERSISTENT_STATE,
        () -> n1.sends("n2", new RaftMessage.AppendResponse(1, true, 2, 0, 0, 1)));
  }

  @Test
  void aSyncDoesNotVouchForWhatTookAnEntrysPlaceMeanwhile() {
    n1.term(2, null).appends(entry(1, 1, 'a'));
    Runnable arrives = n1.promises.onSyncStart();
    n1.appends(entry(1, 2, 'b'));
    arrives.run();
    SharedMachines.assertBreaks(
        ServerInvariant.PERSISTENT_STATE,
        () -> n1.sends("n2", new RaftMessage.AppendResponse(2, true, 1, 0, 0, 1)));
  }

  @Test
  void aWriteThatSyncedNothingMadeNothingDurable() {
    n1.term(1, null).syncs().appends(entry(1, 1, 'a'));
    n1.promises.whenDurable(() -> {});
    SharedMachines.assertBreaks(
        ServerInvariant.PERSISTENT_STATE,
        () -> n1.sends("n2", new RaftMessage.AppendResponse(1, true, 1, 0, 0, 1)));
  }

  @Test
  void aRestartFindsWhatWasOnTheDisk() {
    HardState voted = new HardState(1, new NodeId("n2"));
    n1.term(1, "n2").appends(entry(1, 1, 'a'), entry(2, 1, 'b')).syncs();
    n1.appends(entry(3, 1, 'c')).restartsWith(voted, 2);
    SharedMachines.assertBreaks(ServerInvariant.PERSISTENT_STATE, () -> n1.restartsWith(voted, 1));
    n2.term(1, "n2").syncs();
    SharedMachines.assertBreaks(
        ServerInvariant.PERSISTENT_STATE,
        () -> n2.restartsWith(new HardState(1, new NodeId("n3")), 0));
  }

  @Test
  void aRestartFindsNothingThatWasCutOff() {
    HardState state = new HardState(2, null);
    n1.term(1, null).appends(entry(1, 1, 'a'), entry(2, 1, 'b'), entry(3, 1, 'c')).syncs();
    n1.term(2, null).appends(entry(2, 2, 'd'));
    n1.restartsWith(state, 2); // The cut was not on the disk for certain, but may have been.
    SharedMachines.assertBreaks(
        ServerInvariant.PERSISTENT_STATE, () -> n1.restartsWith(state, 2, entry(3, 1, 'c')));
  }

  @Test
  void logsThatShareAnEntryAreTheSameBeforeIt() {
    n1.appends(entry(1, 1, 'a'), entry(2, 2, 'b'));
    n2.appends(entry(1, 1, 'a'), entry(2, 2, 'b'));
    n3.appends(new Entry(1, 2, new Payload.NoOp()));
    SharedMachines.assertBreaks(ServerInvariant.LOG_MATCHING, () -> n3.appends(entry(2, 2, 'b')));
  }

  @Test
  void anEntryIsCommittedOnceAMajorityHasItOnDisk() {
    n1.term(1, "n1").leads().appends(entry(1, 1, 'a')).syncs();
    n2.appends(entry(1, 1, 'a'));
    SharedMachines.assertBreaks(ServerInvariant.MAJORITY_COMMITS, () -> n1.commits(1));
    n2.syncs();
    n1.commits(1);
  }

  /** Returns an entry that removes n3. */
  private static Entry removal(long index, long term) {
    Configuration all = new Configuration(Stream.of("n1", "n2", "n3").map(NodeId::new).toList());
    byte[] command =
        new MemberChange(MemberChange.Action.REMOVE, new NodeId("n3"), 0)
            .accepted(all, index)
            .toBytes();
    return new Entry(
        index, term, new Payload.Command(new ProposalId(new NodeId("n1"), 1, index, 1), command));
  }

  @Test
  void aMajorityIsOfTheMembersThatThereAre() {
    n1.term(1, "n1").leads().appends(entry(1, 1, 'a')).syncs();
    n2.appends(entry(1, 1, 'a')).syncs();
    n1.commits(1).appends(removal(2, 1)).syncs();
    n3.appends(entry(1, 1, 'a'), removal(2, 1)).syncs();
    SharedMachines.assertBreaks(ServerInvariant.MAJORITY_COMMITS, () -> n1.commits(2));
    n2.appends(removal(2, 1)).syncs();
    n1.commits(2);
  }

  @Test
  void aLeaderChangesMembersAfterAnEntryOfItsOwn() {
    n1.term(1, "n1").leads().appends(entry(1, 1, 'a'));
    SharedMachines.assertBreaks(ServerInvariant.ONE_MEMBER_CHANGE, () -> n1.appends(removal(2, 1)));
  }

  @Test
  void aFollowerTakesForCommittedWhatALeaderHasCommitted() {
    n1.term(1, "n1").leads().appends(entry(1, 1, 'a')).syncs();
    n2.appends(entry(1, 1, 'a')).syncs();
    n3.appends(entry(1, 1, 'a'));
    n1.commits(1);
    n2.commits(1);
    n3.appends(entry(2, 1, 'b'));
    SharedMachines.assertBreaks(ServerInvariant.MAJORITY_COMMITS, () -> n3.commits(2));
  }

  @Test
  void aLeaderHasWhatWasCommittedBeforeItsTerm() {
    n1.term(1, "n1").leads().appends(entry(1, 1, 'a')).syncs();
    n2.appends(entry(1, 1, 'a')).syncs();
    n1.commits(1);
    n2.term(2, "n2").leads();
    n3.term(3, "n3");
    SharedMachines.assertBreaks(ServerInvariant.LEADER_COMPLETENESS, n3::leads);
  }

  @Test
  void aLeaderOfAnEarlierTermNeedNotHaveIt() {
    n1.term(2, "n1").leads().appends(entry(1, 2, 'a')).syncs();
    n2.appends(entry(1, 2, 'a')).syncs();
    n1.commits(1);
    n3.term(1, "n3").leads(); // The votes for it were long under way.
  }

  @Test
  void aLeaderMustHaveEveryAcknowledgedWrite() {
    Entry early = entry(1, 1, 'a');
    n1.term(1, "n1").leads().appends(early);
    n1.promises.onEarlyAck(((Payload.Command) early.payload()).command());
    n2.term(2, "n2");
    SharedMachines.assertBreaks(ServerInvariant.ANSWERED_WRITES_STAY, n2::leads);
  }
}

package dev.faultline.harness.simulation.bundled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.About;
import dev.faultline.checkers.Finding;
import dev.faultline.checkers.history.HistoryBuilder;
import dev.faultline.checkers.json.Json;
import dev.faultline.checkers.linearizability.operations.ObjectAnomaly;
import dev.faultline.harness.simulation.MachineEvent;
import dev.faultline.harness.simulation.MachineEvent.SurvivingFile;
import dev.faultline.harness.simulation.bundled.RaftEvent.LogEnd;
import dev.faultline.harness.system.InvariantViolationException;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.harness.system.StorySubject;
import dev.faultline.raft.core.RaftMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RaftStepsTest {

  private static final LogEntry ONE = new LogEntry(7, 1, "n1/1/1", "k", "1");
  private static final LogEntry SAME_LATER = new LogEntry(9, 2, "n1/1/1", "k", "1");

  private static List<String> steps(About about, NodeEvent... events) {
    return steps(ObjectAnomaly.STALE_READ, about, events);
  }

  private static List<String> steps(Finding.Kind kind, About about, NodeEvent... events) {
    Finding finding =
        new Finding(Finding.Severity.VIOLATION, kind, "it is so", null, List.of(0), List.of());
    LogSubject subject = new LogSubject(finding.with(about), List.of(), Set.of("k=1"));
    return new RaftSteps(subject)
        .buildSteps(List.of(events)).stream()
            .map(step -> step.importance() + " " + step.text())
            .toList();
  }

  /** Returns the end of a node that has found {@code promise} broken, by what others did. */
  static NodeEvent found(ServerInvariant promise, NodeEvent... events) {
    return new NodeEvent.Failed(
        9,
        "n1",
        new InvariantViolationException(promise, "it is so", About.NOTHING, List.of(events)));
  }

  @Test
  void entriesLostInAPowerCut() {
    assertThat(
            steps(
                About.NOTHING,
                new IncarnationEvent.Recovered(1, "n1", 0, List.of(), 1),
                new NodeEvent.Started(1, "n1", 1, false),
                new RaftEvent.Appended(2, "n1", ONE),
                new IncarnationEvent.Recovered(3, "n1", 0, List.of(ONE), 2),
                new NodeEvent.Started(3, "n1", 2, false)))
        .containsExactly(
            "BACKGROUND n1 appended entry 7 of term 1 (k = 1)",
            "ESSENTIAL n1 restarted after a power loss; it had lost entry 7 of term 1 (k = 1)");
  }

  @Test
  void aWriteLeftUnfinishedBeforeARestart() {
    assertThat(
            steps(
                About.NOTHING,
                new MachineEvent.LostPower(1, "n1", List.of(new SurvivingFile("wal-1.log", 9, 20))),
                new MachineEvent.LostPower(2, "n2", List.of(new SurvivingFile("wal-1.log", 5, 20))),
                new MachineEvent.LostPower(
                    3, "n1", List.of(new SurvivingFile("wal-1.log", 40, 40))),
                found(ServerInvariant.PERSISTENT_STATE)))
        .containsExactly(
            "ESSENTIAL n1 stopped during a write and left wal-1.log with 9 of 20 bytes; that file had 40 bytes when the node failed to start",
            "ESSENTIAL n1 lost power and its unsynced writes; files left: wal-1.log",
            "ESSENTIAL n1 restarted and read its disk");
  }

  @Test
  void showsATornFileAmongManyAndOnlyTheFirstFailingNode() {
    List<SurvivingFile> files = new ArrayList<>(List.of(new SurvivingFile("a.snap", 9, 20)));
    List.of("b", "c", "d", "e").forEach(name -> files.add(new SurvivingFile(name, 1, 1)));
    assertThat(
            steps(
                About.NOTHING,
                new MachineEvent.LostPower(1, "n1", files),
                new MachineEvent.LostPower(1, "n2", files),
                found(ServerInvariant.PERSISTENT_STATE),
                new NodeEvent.Failed(9, "n2", new IllegalStateException("no"))))
        .containsExactly(
            "ESSENTIAL n1 lost power and its unsynced writes; files left: a.snap with 9 of 20 bytes, c, d and e, among others",
            "ESSENTIAL n1 restarted and read its disk");
  }

  @Test
  void whenAnOldReadWasAskedAboutAndWhatWasCommittedThen() {
    assertThat(
            steps(
                About.NOTHING.withEntries(6, 7).withWhich(ServerInvariant.READS_ARE_CURRENT.word()),
                new RaftEvent.Committed(1, "n2", List.of(ONE), List.of("n2", "n3")),
                new RaftEvent.RequestedReadIndex(2, "n1", "n2", 5),
                new RaftEvent.AllowedRead(3, "n2", "n1", 5, 6, true),
                new RaftEvent.AllowedRead(4, "n2", "n3", 8, 6, false),
                found(ServerInvariant.READS_ARE_CURRENT)))
        .containsExactly(
            "ESSENTIAL n2 committed entry 7 of term 1 (k = 1), stored on n2 and n3",
            "ESSENTIAL n1 sent n2 read index request 5",
            "ESSENTIAL n2 answered n1's request 5 with read index 6",
            "ESSENTIAL n2 answered n3's request 8 with read index 6, although no majority had answered a heartbeat since the request");
  }

  @Test
  void entriesThatRevokeALock() {
    assertThat(
            steps(
                About.NOTHING.withValue("k/4", Json.NULL).withValue("lease 7", Json.NULL),
                new RaftEvent.Appended(1, "n1", new LogEntry(8, 1, "n2/1/1", "k/4", null)),
                new RaftEvent.Appended(2, "n1", new LogEntry(9, 1, "n2/1/2", "lease 7", null)),
                new RaftEvent.Appended(3, "n1", new LogEntry(10, 1, "n2/1/3", "other/4", null))))
        .containsExactly(
            "BACKGROUND n1 appended entry 8 of term 1 (deletes k/4)",
            "BACKGROUND n1 appended entry 9 of term 1 (deletes lease 7)");
  }

  @Test
  void anEntryAppliedTwice() {
    assertThat(
            steps(
                About.NOTHING,
                new IncarnationEvent.Applied(1, "n1", ONE, false),
                new IncarnationEvent.Applied(2, "n2", ONE, false),
                new IncarnationEvent.Applied(3, "n1", SAME_LATER, false),
                new IncarnationEvent.Applied(4, "n2", SAME_LATER, true)))
        .containsExactly("ESSENTIAL n1 applied entry 9 of term 2 (k = 1), a duplicate of entry 7");
  }

  @Test
  void aVoteForAnOlderLog() {
    assertThat(
            steps(
                About.NOTHING,
                new RaftEvent.Voted(1, "n1", 2, "n2", new LogEnd(1, 7), new LogEnd(1, 6))))
        .containsExactly(
            "ESSENTIAL n1 voted for n2 in term 2, although the candidate's log ended at entry 6 of term 1 and its own at entry 7 of term 1");
  }

  @Test
  void snapshotsOnTheirWay() {
    assertThat(
            steps(
                About.NOTHING,
                new IncarnationEvent.SentSnapshot(1, "n1", "n2", 5),
                new IncarnationEvent.SentSnapshot(2, "n1", "n2", 5),
                new IncarnationEvent.InstalledSnapshot(3, "n2", 5, 8),
                new IncarnationEvent.SentSnapshot(4, "n1", "n2", 9),
                new IncarnationEvent.IgnoredSnapshot(5, "n2", 9, 9)))
        .containsExactly(
            "BACKGROUND n1 sent n2 a snapshot up to entry 5, because it had compacted the entries that the follower needed",
            "ESSENTIAL n2 installed a snapshot up to entry 5, replacing its log, although it had committed entry 8",
            "BACKGROUND n1 sent n2 a snapshot up to entry 9, because it had compacted the entries that the follower needed",
            "BACKGROUND n2 ignored a snapshot up to entry 9, because it had committed entry 9");
  }

  @Test
  void aPartThatIsNotWhatItWas() {
    assertThat(
            steps(
                About.NOTHING,
                new IncarnationEvent.SentSnapshotChunk(1, "n1", "n2", 7, 5, 1, 111),
                new IncarnationEvent.SentSnapshotChunk(2, "n1", "n2", 7, 5, 1, 111),
                new IncarnationEvent.RequestedSnapshotChunk(3, "n2", "n1", 7, 2),
                new IncarnationEvent.RequestedSnapshotChunk(4, "n2", "n1", 7, 1),
                new IncarnationEvent.SentSnapshotChunk(5, "n1", "n2", 7, 5, 1, 222)))
        .containsExactly(
            "BACKGROUND n2 asked n1 for snapshot part 1, although it had already asked for part 2",
            "ESSENTIAL n1 resent n2 part 1 of the snapshot up to entry 5, with different contents");
  }

  @Test
  void aReusedIncarnationNumberMakesProposalsLookLikeDuplicates() {
    LogEntry other = new LogEntry(9, 2, "n1/1/1", "k", "2");
    assertThat(
            steps(
                About.NOTHING.withWhich(ServerInvariant.SAME_CONTENTS.word()),
                new IncarnationEvent.Recovered(1, "n1", 0, List.of(), 1),
                new NodeEvent.Started(1, "n1", 1, false),
                new IncarnationEvent.Applied(2, "n1", ONE, false),
                new IncarnationEvent.Recovered(3, "n1", 0, List.of(), 1),
                new NodeEvent.Started(3, "n1", 2, false),
                new IncarnationEvent.Applied(4, "n1", other, true)))
        .containsExactly(
            "ESSENTIAL n1 restarted after a power loss, and reused incarnation number 1",
            "ESSENTIAL n1 skipped entry 9 of term 2 (k = 2) as a duplicate of entry 7 of term 1 (k = 1), because both had proposal number n1/1/1");
  }

  @Test
  void showsTheVotersOfACandidateWithoutAMajority() {
    NodeEvent would = new RaftEvent.PreVoted(1, "n2", 2, "n1");
    NodeEvent vote = new RaftEvent.Voted(3, "n2", 2, "n1", new LogEnd(1, 7), new LogEnd(1, 7));
    assertThat(
            steps(
                About.NOTHING,
                would,
                new RaftEvent.PreVoted(2, "n2", 2, "n3"),
                vote,
                vote,
                found(ServerInvariant.PRE_VOTE, would, vote)))
        .containsExactly(
            "ESSENTIAL n2 granted n1 a pre-vote for term 2", "ESSENTIAL n2 voted for n1 in term 2");
  }

  @Test
  void theFileThatLacksAVote() {
    NodeEvent vote = new RaftEvent.Voted(2, "n1", 2, "n3", new LogEnd(0, 0), new LogEnd(0, 0));
    assertThat(
            steps(
                About.NOTHING.withWhich(ServerInvariant.PERSISTENT_STATE.word()).withNodes("n1"),
                new IncarnationEvent.Synced(1, "n1", List.of("wal-1.log")),
                vote,
                new IncarnationEvent.Synced(3, "n1", List.of("wal-1.log")),
                new IncarnationEvent.Synced(4, "n1", List.of("wal-1.log", "wal-2.log")),
                new IncarnationEvent.Synced(5, "n2", List.of("wal-1.log", "wal-2.log")),
                new IncarnationEvent.Synced(
                    6, "n1", List.of("wal-1.log", "wal-2.log", "wal-3.log")),
                new IncarnationEvent.Synced(7, "n1", List.of("wal-3.log", "wal-4.log")),
                found(ServerInvariant.PERSISTENT_STATE, vote)))
        .containsExactly(
            "ESSENTIAL n1 voted for n3 in term 2",
            "ESSENTIAL n1 deleted wal-1.log, the log file that contained that vote",
            "TURNING_POINT n1 created the log file wal-3.log",
            "TURNING_POINT n1 created the log file wal-4.log");
  }

  @Test
  void showsTheEarlierWaiterForALock() {
    BundledNarrator nodes = new BundledNarrator();
    List.of(
            new LogEntry(1, 1, "n1/1/1", "lock/9", ""),
            new LogEntry(2, 1, "n1/1/2", "lock/4", ""),
            new LogEntry(3, 1, "n1/1/3", "lock/2", ""),
            new LogEntry(4, 1, "n1/1/4", "lease 9", null),
            new LogEntry(5, 1, "n1/1/5", "lock/9", ""))
        .forEach(entry ->
            nodes.onEvent(new IncarnationEvent.Applied(entry.index(), "n1", entry, false)));

    assertThat(nodes.describeEarlierWaiter("n1", "lock/2", 3, 5))
        .contains(
            "n1 chose the waiter lock/2, queued in entry 3, ahead of lock/4, queued in entry 2");
    assertThat(nodes.describeEarlierWaiter("n1", "lock/4", 3, 5)).isEmpty();
    assertThat(nodes.describeEarlierWaiter("n1", "lock/9", 1, 5)).isEmpty();
  }

  @Test
  void aRefusedProposalThatAnotherNodeHas() {
    IncarnationEvent handed =
        new IncarnationEvent.Forwarded(1, "n1", "n2", new LogEntry(0, 1, "n1/1/1", "k", "1"));
    assertThat(steps(ObjectAnomaly.ABORTED_READ, About.NOTHING, handed, handed))
        .containsExactly(
            "ESSENTIAL n1 forwarded a proposal (k = 1) to n2, which it considered the leader");
  }

  @Test
  void aSnapshotThatWasTakenWhileTheNodeWroteItsOwn() {
    assertThat(
            steps(
                About.NOTHING
                    .withWhich(ServerInvariant.REGULAR_SNAPSHOTS.word())
                    .withNodes("n2")
                    .withEntries(20, 90),
                new IncarnationEvent.InstalledSnapshot(1, "n2", 20, 12),
                new IncarnationEvent.SavedSnapshot(2, "n2", 10)))
        .last()
        .isEqualTo(
            "ESSENTIAL n2 finished writing its own snapshot, which it had started before it installed the one up to entry 20");
  }

  @Test
  void showsWhereANodeThrew() {
    assertThat(
            steps(
                About.NOTHING, new NodeEvent.Failed(1, "n1", new IllegalStateException("a hole"))))
        .singleElement()
        .asString()
        .startsWith(
            "ESSENTIAL n1 threw IllegalStateException in showsWhereANodeThrew (RaftStepsTest.java:");
  }

  @Test
  void filesLeftByAPowerCutOnANodeThatFailsToStart() {
    List<String> steps =
        steps(
            About.NOTHING,
            new MachineEvent.LostPower(1, "n2", List.of()),
            new MachineEvent.FaultChanged(2, "n1", "is cut off"),
            new MachineEvent.LostPower(3, "n1", List.of(new SurvivingFile("wal-1.log", 9, 20))),
            new NodeEvent.Failed(4, "n1", new IllegalStateException("a hole")));
    assertThat(steps)
        .hasSize(3)
        .startsWith(
            "BACKGROUND n1 is cut off",
            "ESSENTIAL n1 lost power and its unsynced writes; files left: wal-1.log with 9 of 20 bytes");
    assertThat(steps.getLast()).startsWith("ESSENTIAL n1 restarted and threw ");
  }

  @Test
  void theMessageAtWhichAPromiseIsBroken() {
    NodeEvent heard =
        new IncarnationEvent.FailedOnMessage(
            1,
            "n1",
            "n2",
            new RaftMessage.VoteRequest(3, 5, 2, true),
            List.of(
                new RaftMessage.ReadIndexResponse(2, 1, 1),
                new RaftMessage.VoteResponse(2, true, true)));
    assertThat(steps(About.NOTHING.withWhich(ServerInvariant.CHECK_QUORUM.word()), heard))
        .isEmpty();
    assertThat(steps(About.NOTHING.withWhich(ServerInvariant.VOTES_IF_IT_CAN.word()), heard))
        .containsExactly(
            "ESSENTIAL n1 received a pre-vote request for term 3 (its log ended at entry 5 of term 2) from n2, and replied with a granted pre-vote for term 2");
  }

  @Test
  void theMessageAtWhichANodeThrowsAndWhenALateOneWasSent() {
    Object request = new RaftMessage.VoteRequest(3, 5, 2, false);
    BundledNarrator nodes = new BundledNarrator();
    nodes.onEvent(new NodeEvent.Sent(1, "n2", "n1", request, 40));
    nodes.onEvent(
        new IncarnationEvent.FailedOnMessage(2_000_000_000, "n1", "n2", request, List.of()));
    nodes.onEvent(new NodeEvent.Failed(2_000_000_000, "n1", new IllegalStateException("no")));
    Finding finding =
        new Finding(Finding.Severity.VIOLATION, "it is so", null, List.of(0), List.of());

    assertThat(
            nodes.steps(
                new StorySubject(
                    new HistoryBuilder().build(), finding, List.of(), 0, 2_000_000_000)))
        .extracting(step -> step.nanos() + " " + step.text().split(" a vote| in ", -1)[0])
        .containsExactly(
            "1 n2 sent n1", "2000000000 n1 received", "2000000000 n1 threw IllegalStateException");
  }

  @Test
  void actionsThatANodeNeverFinishes() {
    NodeEvent[] events = {
      new RaftEvent.SelfRemovalRequested(1, "n1"),
      new RaftEvent.SelfRemovalRequested(2, "n1"),
      new IncarnationEvent.ProposedLeaseExpiry(3, "n1", 7)
    };
    assertThat(steps(About.NOTHING, events)).isEmpty();
    assertThat(steps(About.NOTHING.withWhich(ServerInvariant.TAKES_PROPOSALS.word()), events))
        .containsExactly(
            "TURNING_POINT n1 was asked to remove itself, which requires a leadership transfer");
    assertThat(steps(About.NOTHING.withWhich(ServerInvariant.LEASES_END.word()), events))
        .containsExactly("TURNING_POINT n1 proposed to expire lease 7");
  }

  @Test
  void showsEachMembershipOnlyOnce() {
    LogEntry change = new LogEntry(8, 1, "n2/1/1", LogEntry.MEMBERS, "n1, n2");
    assertThat(
            steps(
                About.NOTHING,
                new RaftEvent.Appended(1, "n1", change),
                new RaftEvent.Appended(2, "n2", change),
                new RaftEvent.Committed(3, "n1", List.of(change), List.of("n1", "n2"))))
        .containsExactly(
            "TURNING_POINT n1 appended entry 8 of term 1 (members = n1, n2)",
            "TURNING_POINT n1 committed the membership change in entry 8");
  }

  @Test
  void aReadThatReusesARequestNumberAfterARestart() {
    assertThat(
            steps(
                About.NOTHING,
                new NodeEvent.Started(1, "n2", 1, false),
                new RaftEvent.RequestedReadIndex(2, "n2", "n1", 7),
                new RaftEvent.RequestedReadIndex(3, "n2", "n3", 7), // Asked once more.
                new NodeEvent.Started(4, "n2", 2, false),
                new RaftEvent.RequestedReadIndex(5, "n2", "n1", 7)))
        .containsExactly(
            "TURNING_POINT n2 restarted after a power loss",
            "ESSENTIAL n2 sent n1 read index request 7, reusing a number from before its restart");
  }

  @Test
  void theLastCompactionWhereRevisionsMatter() {
    NodeEvent[] events = {
      new IncarnationEvent.Applied(1, "n1", compaction(4, "3"), false),
      new IncarnationEvent.Applied(2, "n1", compaction(9, "6"), false),
      new IncarnationEvent.Applied(3, "n2", compaction(4, "3"), false)
    };
    assertThat(steps(About.NOTHING, events)).isEmpty();
    assertThat(steps(About.NOTHING.withRevisions(6), events))
        .containsExactly(
            "ESSENTIAL n1 applied entry 9 of term 1 (oldest revision = 6) and discarded older revisions");
  }

  private static LogEntry compaction(long index, String revision) {
    return new LogEntry(index, 1, "n1/1/" + index, LogEntry.OLDEST_REVISION, revision);
  }
}

package dev.faultline.harness.simulation.bundled;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.checkers.Finding;
import dev.faultline.checkers.recovery.RecoveryChecker;
import dev.faultline.harness.system.NodeEvent;
import dev.faultline.raft.core.RaftMessage;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StallExplainerTest {

  private static final long END_NANOS = 100;

  private static List<String> steps(List<NodeEvent> events, NodeEvent.Sent... lastMessages) {
    Finding finding =
        new Finding(
            Finding.Severity.VIOLATION,
            RecoveryChecker.Failure.NOT_RECOVERED,
            "it is so",
            null,
            List.of(0),
            List.of());
    return new StallExplainer(new LogSubject(finding, List.of(), Set.of()), events, END_NANOS)
        .explain(List.of(lastMessages)).stream()
            .map(step -> step.nanos() + " " + step.text())
            .toList();
  }

  private static NodeEvent.Sent sent(long nanos, String from, String to, RaftMessage message) {
    return new NodeEvent.Sent(nanos, from, to, message, message.sizeBytes());
  }

  @Test
  void aFollowerThatStaysBehindAndNotTheOthers() {
    RaftMessage heartbeat = new RaftMessage.AppendRequest(3, 45, 3, List.of(), 45, 8);
    assertThat(
            steps(
                List.of(new RaftEvent.BecameLeader(5, "n1", 3, List.of())),
                sent(4, "n2", "n3", new RaftMessage.VoteResponse(3, false, true)),
                sent(7, "n1", "n2", heartbeat),
                sent(7, "n1", "n3", heartbeat),
                sent(8, "n2", "n1", new RaftMessage.AppendResponse(3, false, 0, 0, 1, 8)),
                sent(8, "n3", "n1", new RaftMessage.AppendResponse(3, true, 45, 0, 0, 8))))
        .containsExactly(
            "7 n1 last sent n2 a heartbeat after entry 45 of term 3, with commit index 45",
            "8 n2 last sent n1 a rejection that asks for entries from 1 on");
  }

  @Test
  void aFollowerThatAnswersAndGetsNothing() {
    LogEntry entry = new LogEntry(46, 3, null, null, null);
    assertThat(
            steps(
                List.of(
                    new RaftEvent.Appended(2_000_000_000, "n1", entry),
                    new RaftEvent.Appended(2_000_000_000, "n3", entry)),
                sent(7, "n1", "n2", new RaftMessage.AppendRequest(3, 45, 3, List.of(), 45, 8)),
                sent(8, "n2", "n1", new RaftMessage.AppendResponse(3, true, 45, 0, 0, 8)),
                sent(8, "n3", "n1", new RaftMessage.AppendResponse(3, true, 46, 0, 0, 8))))
        .hasSize(2)
        .endsWith("8 n2 last sent n1 an acknowledgment of all entries up to 45");
  }

  @Test
  void candidatesTheirVotesAndWhomEachTakesForAMember() {
    RaftMessage asks = new RaftMessage.VoteRequest(4, 12, 3, true);
    assertThat(
            steps(
                List.of(
                    new RaftEvent.MembershipChanged(1, "n1", 9, "n1, n2 without a vote, n3"),
                    new RaftEvent.MembershipChanged(1, "n2", 9, "n1, n2 without a vote, n3"),
                    new RaftEvent.MembershipChanged(2, "n1", 12, "n1, n2, n3"),
                    new RaftEvent.MembershipChanged(2, "n3", 12, "n1, n2, n3")),
                sent(150, "n1", "n3", asks),
                sent(150, "n1", "n2", asks),
                sent(151, "n2", "n1", new RaftMessage.VoteResponse(3, false, true))))
        .containsExactly(
            "100 n1 last sent n2 and n3 a pre-vote request for term 4 (its log ended at entry 12 of term 3)",
            "100 n2 last sent n1 a rejected pre-vote for term 3",
            "100 according to the log of n1 and n3, the members were n1, n2, n3, as of entry 12",
            "100 according to the log of n2, the members were n1, n2 without a vote, n3, as of entry 9");
  }
}

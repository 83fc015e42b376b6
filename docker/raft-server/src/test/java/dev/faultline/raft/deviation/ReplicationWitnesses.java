package dev.faultline.raft.deviation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.faultline.raft.consensus.Entry;
import dev.faultline.raft.consensus.Entry.Payload;
import dev.faultline.raft.consensus.NodeId;
import dev.faultline.raft.core.LocalGroup;
import dev.faultline.raft.core.LocalNode;
import dev.faultline.raft.core.LocalNode.Fate;
import dev.faultline.raft.core.RaftMessage;
import dev.faultline.raft.core.RaftMessage.AppendRequest;
import dev.faultline.raft.core.RaftMessage.AppendResponse;
import dev.faultline.raft.core.RaftMessage.VoteResponse;
import dev.faultline.raft.requests.ProtocolConfig;
import dev.faultline.raft.requests.ProtocolConfigs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Scenarios of logs that part, and of what is committed and acknowledged. */
final class ReplicationWitnesses {

  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");

  private static final Duration SHORT = Duration.ofMillis(20);
  private static final Duration ELECTION = Duration.ofMillis(500);

  /** A request carries one entry. */
  private static final ProtocolConfig ENTRY_BY_ENTRY =
      ProtocolConfigs.withReplicationLimits(LocalGroup.CONFIG, 1, LocalGroup.CONFIG.maxInflight());

  static final List<Witness> ALL =
      List.of(
          Witness.among(
              LocalGroup.of(5).config(ENTRY_BY_ENTRY),
              "commit-old-terms",
              "lacks committed entry 2",
              ReplicationWitnesses::figure8),
          Witness.of(
              "truncate-on-late-append",
              "leader n2 of term 2 lacks committed entry 4",
              ReplicationWitnesses::requestIsOvertaken),
          Witness.of(
              "no-previous-entry-check",
              "entry 3 of term 2 at n1",
              ReplicationWitnesses::logsPartBeforeTheEnd),
          Witness.of(
              "commit-past-match",
              "n1 applies another entry 2 than was applied elsewhere",
              ReplicationWitnesses::onlyHeartbeatsArrive),
          Witness.of(
              "acknowledge-whole-log",
              "n2 applies entry 2, which no quorum has on disk",
              ReplicationWitnesses::successorReplicatesNothing),
          Witness.of(
              "acknowledge-replaced-write",
              "n1 promises what is not on its disk: entry 1",
              ReplicationWitnesses::entryIsReplacedWhileItIsWritten),
          Witness.of(
              "apply-before-commit",
              "which no quorum has on disk",
              ReplicationWitnesses::leaderIsCutOff),
          Witness.of(
              "acknowledge-before-flush",
              "n1 lost what it had acknowledged",
              ReplicationWitnesses::allNodesAreKilled),
          Witness.of(
              "acknowledge-before-write",
              "n2 promises what is not on its disk",
              ReplicationWitnesses::followersDiskHangs));

  private ReplicationWitnesses() {}

  private static boolean hasEntries(RaftMessage message) {
    return message instanceof AppendRequest request && !request.entries().isEmpty();
  }

  private static boolean hasEntryOf(long term, RaftMessage message) {
    return message instanceof AppendRequest request
        && request.entries().stream().anyMatch(entry -> entry.term() == term);
  }

  /** The paper's figure 8, with n1 as S1 and n5 as S5. */
  private static void figure8(LocalGroup group) {
    LocalNode s1 = group.elect(1);
    LocalNode s5 = group.node(5);
    group.network().drop((link, message) -> hasEntries(message) && !link.to().equals(N2));
    LocalNode.Proposal proposal = s1.propose("x");
    group.run(SHORT);
    s1.crash();
    group.network().drop((link, message) -> hasEntries(message));
    group.favour(s5);
    group.runUntil("n5 leads", s5::isLeader, ELECTION);
    group.run(SHORT);
    s5.crash();
    s1.start();
    group.favour(s1);
    group.runUntil("n1 leads again", s1::isLeader, ELECTION.multipliedBy(2));
    long term = s1.status().term();
    group.network().drop((link, message) -> hasEntryOf(term, message));
    group.run(SHORT.multipliedBy(2));
    assertThat(group.node(3).log()).as("n3 has x").hasSize(2);
    s1.crash();
    s5.start();
    group.network().heal();
    group.favour(s5);
    group.runUntil("n5 leads again", s5::isLeader, ELECTION.multipliedBy(2));
    assertThat(proposal.fate()).isEqualTo(Fate.UNKNOWN);
  }

  /** n2 has three entries of n1's when the request with the first arrives again. */
  private static void requestIsOvertaken(LocalGroup group) {
    List<AppendRequest> requests = new ArrayList<>();
    LocalNode leader = group.elect(1);
    group.isolate(group.node(3));
    group.onSend(message -> {
      if (message instanceof AppendRequest request && hasEntries(request)) {
        requests.add(request);
      }
    });
    for (String command : List.of("x", "y", "z")) {
      leader.propose(command);
      group.run(SHORT);
    }
    group.node(2).receive(N1, requests.getFirst());
    group.run(SHORT);
    leader.crash();
    group.node(2).crash();
    group.node(2).start();
    group.network().heal();
    group.favour(group.node(2));
    group.run(ELECTION);
    assertThat(group.node(3).state()).containsExactly("x", "y", "z");
  }

  /** n1 has x where the others have an entry of n2's, and hears of what follows from n3. */
  private static void logsPartBeforeTheEnd(LocalGroup group) {
    appendAlone(group);
    group.node(2).propose("y");
    group.run(SHORT);
    group.node(2).crash();
    group.network().heal();
    group.favour(group.node(3));
    group.runUntil("n1 has y", () -> group.node(1).state().contains("y"), ELECTION);
  }

  /** n1 has x where the others have an entry of n2's, and hears nothing but how far n2 is. */
  private static void onlyHeartbeatsArrive(LocalGroup group) {
    appendAlone(group);
    group.network().heal();
    group.network().drop((link, message) -> hasEntries(message));
    group.node(2).propose("y");
    group.run(SHORT.multipliedBy(2));
    group.network().heal();
    group.runUntil("n1 has y", () -> group.node(1).state().contains("y"), ELECTION);
  }

  /** n1 has x where n2, which leads now, has an entry that no other node has. */
  private static void successorReplicatesNothing(LocalGroup group) {
    LocalNode old = group.elect(1);
    group.isolate(old);
    old.propose("x");
    group.network().drop((link, message) -> hasEntries(message));
    group.favour(group.node(2));
    group.runUntil("n2 leads", group.node(2)::isLeader, ELECTION);
    group.network().heal();
    group.network().drop((link, message) -> hasEntries(message));
    group.run(SHORT.multipliedBy(2));
    group.network().heal();
    group.runUntil("n1 has x again", () -> old.state().contains("x"), ELECTION);
  }

  /** n1 leads, is cut off, and appends x; then n2 leads the others. */
  private static void appendAlone(LocalGroup group) {
    LocalNode old = group.elect(1);
    group.isolate(old);
    old.propose("x");
    group.favour(group.node(2));
    group.runUntil("n2 leads", group.node(2)::isLeader, ELECTION);
    group.run(SHORT);
    assertThat(old.log()).hasSize(2);
  }

  /** n1 is writing n2's entry when n3 leads and puts another in its place. */
  private static void entryIsReplacedWhileItIsWritten(LocalGroup group) {
    List<AppendResponse> answers = new ArrayList<>();
    group.onSend(message -> {
      if (message instanceof AppendResponse response && response.accepted()) {
        answers.add(response);
      }
    });
    group.network().drop((link, message) -> true);
    group.diskLatency(10_000_000, 10_000_000);
    LocalNode follower = group.node(1);
    follower.receive(N2, firstEntry(1));
    group.run(Duration.ofMillis(3));
    follower.receive(N3, new VoteResponse(2, false, false));
    group.run(Duration.ofMillis(3));
    follower.receive(N3, firstEntry(2));
    group.run(SHORT);
    assertThat(answers).extracting(AppendResponse::matchIndex).endsWith(1L);
  }

  private static AppendRequest firstEntry(long term) {
    return new AppendRequest(term, 0, 0, List.of(new Entry(1, term, new Payload.NoOp())), 0, 1);
  }

  private static void leaderIsCutOff(LocalGroup group) {
    LocalNode leader = group.elect(1);
    group.isolate(leader);
    leader.propose("x");
    group.run(SHORT);
    assertThat(leader.state()).isEmpty();
  }

  private static void allNodesAreKilled(LocalGroup group) {
    group.oracle().tolerate();
    LocalNode.Proposal acknowledged = group.elect(1).propose("x");
    group.run(SHORT);
    assertThat(acknowledged.fate()).isEqualTo(Fate.APPLIED);
    group.nodes().forEach(LocalNode::crash);
    group.nodes().forEach(LocalNode::start);
    group.run(ELECTION);
    assertThat(group.node(1).state()).as("n1 lost what it had acknowledged").containsExactly("x");
  }

  private static void followersDiskHangs(LocalGroup group) {
    LocalNode leader = group.elect(1);
    group.isolate(group.node(3));
    group.node(2).disk().stall();
    LocalNode.Proposal proposal = leader.propose("x");
    group.run(SHORT);
    assertThat(proposal.fate()).isEqualTo(Fate.WAITING);
    group.node(2).resumeDisk();
    group.runUntil("x is committed", () -> proposal.fate() == Fate.APPLIED, SHORT);
  }
}

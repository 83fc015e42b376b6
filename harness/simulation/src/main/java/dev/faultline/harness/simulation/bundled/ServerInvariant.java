package dev.faultline.harness.simulation.bundled;

import dev.faultline.harness.system.SafetyInvariant;

/**
 * The invariants and liveness properties of the bundled server, which are checked with a global
 * view of all disks and messages. The constants' names are stored in findings, so they must not
 * change.
 */
public enum ServerInvariant implements SafetyInvariant {
  // Raft: elections.
  ONE_VOTE("a node votes for one candidate in a term (Raft, section 5.2)"),
  ELECTION_SAFETY("a term has one leader (election safety; Raft, figure 3)"),
  MAJORITY_ELECTS("a leader has the votes of a majority in its term (Raft, section 5.2)"),
  PRE_VOTE(
      "a node opens a term only if a majority would vote for it (pre-vote; Raft thesis, section"
          + " 9.6)"),
  CHECK_QUORUM(
      "a leader that no majority answers makes way (check quorum; Raft thesis, section 6.2)"),

  VOTES_IF_IT_CAN(
      "a node that hears no leader and has voted for no other votes for a log as good as its own"
          + " (Raft, section 5.4.1)"),

  // Raft: the log.
  COMMITTED_STAYS("what a node knows to be committed stays so (commit index; Raft, figure 2)"),
  LOG_MATCHING(
      "logs that have an entry in common are the same up to it (log matching; Raft, figure 3)"),
  LEADER_COMPLETENESS(
      "a leader has every entry that was committed before its term (leader completeness; Raft,"
          + " figure 3)"),
  ANSWERED_WRITES_STAY(
      "a leader has every write that a client was told of before its term (Raft, section 8)"),
  COMMITS_OWN_TERM(
      "a leader commits only with an entry of its own term (Raft, section 5.4.2 and figure 8)"),
  MAJORITY_COMMITS("an entry is committed once a majority has it on disk (Raft, section 5.3)"),
  COMMITS_WHAT_IT_CAN(
      "a leader commits an entry of its term that a majority has (Raft, section 5.3)"),
  TAKES_PROPOSALS("a leader puts into its log what clients propose (Raft, section 5.3)"),
  MEMBERS_GET_ENTRIES(
      "a leader sends every member the entries that it lacks, and tells it what is committed (Raft,"
          + " section 5.3)"),
  ANSWERS_LEADERS(
      "a node answers what a leader asks, also one of an earlier term (Raft, figure 2)"),
  MEMBERS_OF_LOG("a node's members are those that its log names (Raft thesis, section 4.1)"),
  PERSISTENT_STATE("a node says only what is on its disk (persistent state; Raft, figure 2)"),
  ONE_MEMBER_CHANGE(
      "a leader changes members once it has committed the last change, and an entry of its own"
          + " (Raft thesis, chapter 4, as corrected in 2015)"),

  // Raft: reads.
  READS_ARE_CURRENT(
      "a read sees all that was committed before it was asked for (Raft thesis, section 6.4)"),
  READS_ARE_ANSWERED(
      "a leader answers a read once a majority has followed it since (Raft thesis, section 6.4)"),

  // Raft: snapshots.
  COMMITTED_SNAPSHOT(
      "a snapshot stands for committed entries, and takes no node back (Raft, section 7)"),
  KEEPS_LATER_ENTRIES(
      "a node keeps the entries that follow a snapshot's last one (Raft, section 7 and figure 13)"),
  LOG_COMPACTION(
      "a node removes what a snapshot stands for from its disk (log compaction; Raft, section 7)"),
  SAME_SNAPSHOT("a snapshot holds what its entries have led to (Raft, section 7)"),
  REGULAR_SNAPSHOTS("a node makes a snapshot when its log has grown (Raft, section 7)"),

  // The state machine, under any protocol.
  STATE_MACHINE_SAFETY(
      "all nodes apply the same entry at an index (state machine safety; Raft, figure 3)"),
  SAME_CONTENTS(
      "what applied the same entries is the same (replicated state machines; Raft, section 2)"),
  LEASES_END("a leader ends a lease when its time is over (leases; etcd's API)"),
  LEASES_LAST("a lease does not end that was renewed in time (leases; etcd's API)"),
  WATCHERS_ARE_TOLD("a watcher that waits is told of each change (watches; etcd's API)"),

  // Paxos.
  ONE_VALUE("one value is chosen for a slot (safety; Paxos Made Simple, section 2.1)"),
  CHOSEN_VALUE_STAYS(
      "a proposal above a chosen one has its value (P2b; Paxos Made Simple, section 2.2)"),
  PROMISES_FIRST(
      "a proposer asks for nothing to be accepted before a majority has promised its number (phase"
          + " 2; Paxos Made Simple, section 2.2)"),
  NO_OPEN_SLOT("a proposer leaves no slot open below another (Paxos Made Simple, section 3)"),
  PROMISE_KEPT(
      "an acceptor accepts nothing below the number that it has promised, restarts or not (P1a;"
          + " Paxos Made Simple, section 2.2)"),
  ONLY_CHOSEN_LEARNT(
      "a node learns only what a majority has accepted and has on disk (Paxos Made Simple, section"
          + " 2.3)"),
  ONE_PROPOSER("a number has one proposer, restarts or not (Paxos Made Simple, section 2.5)"),
  STABLE_STORAGE(
      "an acceptor says only what is on its disk (stable storage; Paxos Made Simple, section 2.5)");

  private final String text;

  ServerInvariant(String text) {
    this.text = text;
  }

  @Override
  public String text() {
    return text;
  }
}

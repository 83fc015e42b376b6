package dev.faultline.raft.deviation;

import dev.faultline.raft.consensus.NodePolicy;
import dev.faultline.raft.consensus.Rule;

/**
 * Known bugs of Raft servers that can be injected, each with the rule that it breaks and a public
 * report.
 */
public enum RaftDeviation implements NodePolicy, Deviation {
  FORGET_VOTE(
      Rule.REMEMBER_VOTE,
      "sofa-jraft#1241",
      "Loses its vote on restart, and may vote twice in one term."),
  FORGET_TERM(
      Rule.REMEMBER_TERM,
      "raft-java#57",
      "Loses its current term on restart, and may vote in that term again."),
  CLEAR_VOTE(
      Rule.KEEP_VOTE,
      "akka-raft#56",
      "Clears its vote when it follows a leader of the same term, and may vote again."),
  VOTE_BEFORE_FLUSH(
      Rule.PERSIST_VOTE_BEFORE_SENDING,
      "sofa-jraft#1245",
      "Sends a vote before it is durable, so a crash can lose it."),
  NO_LOG_COMPARISON(
      Rule.COMPARE_LOGS,
      "Raft paper, section 5.4.1",
      "Votes for candidates whose log lacks committed entries."),
  COUNT_STALE_VOTES(
      Rule.COUNT_VOTES_OF_THIS_TERM,
      "little-raft#44",
      "Counts delayed votes from an earlier term."),
  COUNT_VOTES_TWICE(
      Rule.COUNT_VOTES_ONCE, "Raft paper, section 5.2", "Counts a duplicated vote message twice."),
  HALF_QUORUM(
      Rule.REQUIRE_MAJORITY, "Raft paper, section 5.2", "Treats half of the nodes as a majority."),
  NO_PRE_VOTE(
      Rule.PRE_VOTE,
      "Cloudflare, incident of 2020-11-02",
      "Skips pre-vote, so a rejoining node deposes a healthy leader. Affects only availability."),
  NO_QUORUM_CHECK(
      Rule.CHECK_QUORUM,
      "Raft thesis, section 6.2",
      "Stays leader without hearing from a quorum, so writes stall. Affects only availability."),
  HEED_REMOVED_NODE(
      Rule.LEADER_STICKINESS,
      "hashicorp/raft#524",
      "Lets a removed node depose a healthy leader. Affects only availability."),
  COUNT_LEARNERS(
      Rule.COUNT_VOTERS_ONLY,
      "camunda#57387",
      "Counts the votes and replicas of learners toward a quorum."),
  COUNT_FIRST_MEMBERS(
      Rule.USE_LATEST_CONFIGURATION,
      "jraft#1",
      "Computes quorums from the initial membership instead of the current one."),
  CHANGE_BEFORE_OWN_COMMIT(
      Rule.COMMIT_BEFORE_RECONFIGURING,
      "copycat#23",
      "Changes the membership before committing in its own term, so two conflicting changes can take effect."),
  REPLACE_IN_PLACE(
      Rule.NEW_DISK_IS_NEW_MEMBER,
      "openraft#1535",
      "Treats a node that returns with an empty disk as the same member."),
  COMMIT_OLD_TERMS(
      Rule.COMMIT_CURRENT_TERM_ONLY,
      "logcabin#44",
      "Commits entries of earlier terms by counting replicas; a later leader may overwrite them."),
  TRUNCATE_ON_LATE_APPEND(
      Rule.TRUNCATE_ONLY_ON_CONFLICT,
      "openraft 9540c904",
      "Truncates newer entries when a delayed AppendEntries request arrives."),
  NO_PREVIOUS_ENTRY_CHECK(
      Rule.MATCH_PREVIOUS_ENTRY,
      "Raft paper, section 5.3",
      "Appends entries without checking that the previous entry matches the leader's."),
  COMMIT_PAST_MATCH(
      Rule.COMMIT_ONLY_MATCHED,
      "openraft 9540c904",
      "Advances its commit index beyond the entries known to match the leader's."),
  ACKNOWLEDGE_WHOLE_LOG(
      Rule.ACKNOWLEDGE_ONLY_MATCHED,
      "PySyncObj#167",
      "Acknowledges its whole log, including entries that do not match the leader's."),
  ACKNOWLEDGE_REPLACED_WRITE(
      Rule.CLIP_REPLACED_WRITES,
      "etcd-io/raft, newStorageAppendRespMsg",
      "Acknowledges an entry when the disk write of the entry that it replaced completes."),
  APPLY_BEFORE_COMMIT(
      Rule.APPLY_ONLY_COMMITTED,
      "Raft paper, figure 2",
      "Applies entries before they are committed."),
  ACKNOWLEDGE_BEFORE_FLUSH(
      Rule.SYNC_BEFORE_ACKNOWLEDGING,
      "etcd#14370",
      "Acknowledges entries that are still in a user-space buffer, which a crash loses."),
  ACKNOWLEDGE_BEFORE_WRITE(
      Rule.ACKNOWLEDGE_WHEN_WRITTEN,
      "NATS 2.12.1, Jepsen report",
      "Lets a follower acknowledge entries before their disk write completes."),
  NO_DIRECTORY_SYNC(
      Rule.SYNC_DIRECTORY,
      "etcd#6368",
      "Does not fsync the directory after creating a log file, so a power failure can lose the file."),
  CUT_DAMAGED_LOG(
      Rule.REJECT_CORRUPT_LOG,
      "NATS 2.12.1, Jepsen report",
      "Truncates its log at a corrupt record instead of refusing to start."),
  IGNORE_DISK_ERRORS(
      Rule.STOP_WHEN_THE_DISK_FAILS,
      "Rebello et al., USENIX ATC 2020",
      "Reports entries as durable although fsync failed."),
  TAKE_OLDER_SNAPSHOT(
      Rule.REFUSE_OLD_SNAPSHOTS, "openraft#543", "Installs a delayed snapshot over newer state."),
  FORGET_SNAPSHOT_TERM(
      Rule.REMEMBER_SNAPSHOT_TERM,
      "Raft paper, section 7",
      "Loses the last term of its snapshot, and votes for candidates that lack the snapshot's entries."),
  SNAPSHOT_WITHOUT_PROPOSALS(
      Rule.SNAPSHOT_PROPOSALS,
      "Raft thesis, section 6.3",
      "Omits the deduplication state from snapshots, and may apply a proposal twice."),
  DROP_LOG_BEFORE_SNAPSHOT(
      Rule.KEEP_LOG_FOR_SNAPSHOT,
      "redisraft#43",
      "Deletes the log before the snapshot that replaces it is durable."),
  LEADER_LOCAL_READ(
      Rule.CONFIRM_READS,
      "etcd#741",
      "Serves reads on the leader without confirming its leadership with a quorum."),
  FOLLOWER_LOCAL_READ(
      Rule.READ_INDEX_FROM_LEADER,
      "Raft thesis, section 6.4",
      "Serves reads on a follower without getting the read index from the leader."),
  READ_BEFORE_OWN_COMMIT(
      Rule.COMMIT_BEFORE_READS,
      "etcd#7331",
      "Serves reads on a new leader before it has committed an entry in its term."),
  LATE_ANSWER_CONFIRMS_READ(
      Rule.CONFIRM_READS_OF_ONE_ROUND,
      "etcd#20418",
      "Accepts a delayed response to an old heartbeat as confirmation of leadership for a read."),
  LEASE_FROM_ARRIVAL(
      Rule.COUNT_LEASE_FROM_HEARTBEAT,
      "sofa-jraft#34",
      "Serves reads under a lease that starts when a heartbeat is answered instead of when it was sent."),
  READ_BEFORE_APPLY(
      Rule.APPLY_BEFORE_READS,
      "nebula#5352",
      "Serves a read on a follower before it has applied the log up to the read index."),
  APPLY_TWICE(
      Rule.APPLY_ONCE,
      "etcd#14890",
      "Applies a forwarded proposal twice if it was resent to a new leader."),
  FAIL_ON_STEP_DOWN(
      Rule.AWAIT_LOGGED_PROPOSALS,
      "redisraft#23",
      "Reports proposals as failed when it steps down, although they may still commit."),
  ACKNOWLEDGE_BEFORE_COMMIT(
      Rule.ANSWER_ONLY_WHEN_APPLIED,
      "MongoDB, write concern w:1",
      "Responds to a client once the leader has appended the proposal, before it is committed."),
  ANSWER_AFTER_RESTART(
      Rule.MATCH_PROPOSAL_INCARNATION,
      "Raft thesis, section 6.3",
      "Responds to a client when a proposal from before a restart with the same ID is applied."),
  ANSWER_BY_NUMBER(
      Rule.MATCH_PROPOSAL_ORIGIN,
      "Raft thesis, section 6.3",
      "Responds to a client when another node's proposal with the same ID is applied."),
  APPLY_ONCE_AT_ORIGIN(
      Rule.DEDUPLICATE_ON_ALL_NODES,
      "Raft thesis, section 6.3",
      "Deduplicates proposals on only one node, so the replicas diverge."),
  EXPIRE_BY_OWN_CLOCK(
      Rule.EXPIRE_LEASES_THROUGH_THE_LOG,
      "milvus-io/talon#165",
      "Expires leases by each node's clock instead of through the log, so the replicas diverge."),
  LOCK_WITHOUT_LEASE(
      Rule.RECHECK_LEASE_AFTER_WAIT,
      "etcd#9921",
      "Grants a lock to a waiting client whose lease has expired."),
  DROP_EVENTS_WHEN_SLOW(
      Rule.KEEP_EVENTS_FOR_SLOW_WATCHERS,
      "etcd#17529",
      "Drops events for a watcher that falls behind."),
  REPEAT_EVENT_ON_RESUME(
      Rule.RESUME_AFTER_THE_LAST_EVENT,
      "etcd#17247",
      "Resends the last event to a watcher that reconnects."),
  FORGET_REVISIONS(
      Rule.RESTORE_REVISION,
      "etcd#17780",
      "Reuses revisions, and thus fencing tokens, after restarting from a snapshot."),
  ACKNOWLEDGE_DURING_SYNC(
      Rule.REPORT_ONLY_SYNCED_WRITES,
      "rocksdb#10185",
      "Treats entries that arrive during an fsync as durable."),
  SHARE_WRITES(
      Rule.SAFE_BUFFER_HANDOFF,
      "rocksdb#10560",
      "Loses entries that arrive during an fsync, because two threads modify one list."),
  DIAL_ONCE(
      Rule.RECONNECT, "redpanda#3307", "Never reconnects to a peer after the connection breaks.");

  private final Rule violatedRule;
  private final String reference;
  private final String summary;

  RaftDeviation(Rule violatedRule, String reference, String summary) {
    this.violatedRule = violatedRule;
    this.reference = reference;
    this.summary = summary;
  }

  @Override
  public boolean keeps(Rule rule) {
    return rule != violatedRule;
  }

  /** Relies on the rules about threads and connections being declared last. */
  @Override
  public boolean needsThreads() {
    return violatedRule.compareTo(Rule.REPORT_ONLY_SYNCED_WRITES) >= 0;
  }

  @Override
  public String reference() {
    return reference;
  }

  @Override
  public String summary() {
    return summary;
  }
}

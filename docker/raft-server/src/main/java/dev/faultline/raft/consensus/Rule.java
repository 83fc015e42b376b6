package dev.faultline.raft.consensus;

/**
 * A rule that a correct node always obeys, and that an injected bug can violate. Each is simple to
 * implement and easy to get wrong.
 */
public enum Rule {

  // ---- Raft elections

  /** A node restores its current term after a restart (paper, figure 2). */
  REMEMBER_TERM,
  REMEMBER_VOTE,
  /** A vote holds for the whole term, even after a leader is elected (paper, section 5.2). */
  KEEP_VOTE,
  /** A vote is durable before it is sent to another node (paper, figure 2). */
  PERSIST_VOTE_BEFORE_SENDING,
  /**
   * A node votes only for a candidate whose log is at least as up-to-date as its own (section
   * 5.4.1).
   */
  COMPARE_LOGS,
  COUNT_VOTES_OF_THIS_TERM,
  COUNT_VOTES_ONCE,
  REQUIRE_MAJORITY,
  /**
   * PreVote: a node checks that it could win before it starts an election (thesis, section 9.6).
   */
  PRE_VOTE,
  /** CheckQuorum: a leader steps down if a majority stops responding (thesis, section 6.2). */
  CHECK_QUORUM,

  // ---- Raft membership changes (thesis, chapter 4)

  /**
   * A node does not start an election while others still hear from the leader, and those ignore its
   * vote requests. This prevents disruption by removed servers.
   */
  LEADER_STICKINESS,
  COUNT_VOTERS_ONLY,
  /** Quorums use a new configuration as soon as its entry is in the log. */
  USE_LATEST_CONFIGURATION,
  /** A leader changes the membership only after it has committed an entry of its own term. */
  COMMIT_BEFORE_RECONFIGURING,
  /** A node that rejoins with a different disk is treated as a new member. */
  NEW_DISK_IS_NEW_MEMBER,

  // ---- Raft log replication

  /**
   * A follower accepts entries only if the preceding entry matches the leader's (paper, section
   * 5.3).
   */
  MATCH_PREVIOUS_ENTRY,
  /** A follower truncates its log only at a conflicting entry, because a request may be stale. */
  TRUNCATE_ONLY_ON_CONFLICT,
  /** A follower acknowledges its log only up to the last entry that a request has verified. */
  ACKNOWLEDGE_ONLY_MATCHED,
  /** A follower commits only up to the last entry that a request has verified (paper, figure 2). */
  COMMIT_ONLY_MATCHED,
  /** A follower acknowledges entries only after they are durable. */
  ACKNOWLEDGE_WHEN_WRITTEN,
  /** Completing a write does not mark as durable the entries that have since replaced its own. */
  CLIP_REPLACED_WRITES,
  /** Only entries of the leader's term are committed by counting replicas (paper, figure 8). */
  COMMIT_CURRENT_TERM_ONLY,
  APPLY_ONLY_COMMITTED,
  /** A follower ignores a snapshot that does not extend beyond its commit index. */
  REFUSE_OLD_SNAPSHOTS,
  /** A log retains the term of the last entry that its snapshot covers (paper, section 7). */
  REMEMBER_SNAPSHOT_TERM,

  // ---- Raft reads and proposals (thesis, sections 6.3 and 6.4)

  /** A leader serves a read only after a majority has confirmed its leadership. */
  CONFIRM_READS,
  /**
   * A heartbeat response confirms leadership as of the time the heartbeat was sent, not the time
   * the response arrived.
   */
  COUNT_LEASE_FROM_HEARTBEAT,
  /** A follower obtains a read index from the leader before it serves a read. */
  READ_INDEX_FROM_LEADER,
  /** A new leader serves no reads until it has committed an entry of its own term. */
  COMMIT_BEFORE_READS,
  /** A heartbeat response confirms only the reads of its own round, however late it arrives. */
  CONFIRM_READS_OF_ONE_ROUND,
  /** A read reflects every entry that was committed when the read arrived. */
  APPLY_BEFORE_READS,
  /** A proposal that was sent to two leaders is applied only once. */
  APPLY_ONCE,
  /** Every node skips the same duplicate entries. */
  DEDUPLICATE_ON_ALL_NODES,
  /** A snapshot records which proposals have been applied. */
  SNAPSHOT_PROPOSALS,
  /**
   * A deposed leader does not fail the proposals in its log, because they may still be committed.
   */
  AWAIT_LOGGED_PROPOSALS,

  // ---- rules for every protocol

  ANSWER_ONLY_WHEN_APPLIED,
  /**
   * An applied entry completes a client request only if it was proposed by the current incarnation,
   * because every incarnation numbers its proposals from 1.
   */
  MATCH_PROPOSAL_INCARNATION,
  /** An applied entry completes a client request only if it was proposed by this node. */
  MATCH_PROPOSAL_ORIGIN,
  /** A write is synced to disk before it is reported as durable. */
  SYNC_BEFORE_ACKNOWLEDGING,
  /** The directory entry of a new file is synced before the file is relied on. */
  SYNC_DIRECTORY,
  STOP_WHEN_THE_DISK_FAILS,
  /** A lease expires through a log entry, not by a node's local clock. */
  EXPIRE_LEASES_THROUGH_THE_LOG,
  /** A client that waited for a lock acquires it only if its lease is still valid. */
  RECHECK_LEASE_AFTER_WAIT,
  KEEP_EVENTS_FOR_SLOW_WATCHERS,
  /** A watch starts at the requested revision, and does not repeat one that it has already seen. */
  RESUME_AFTER_THE_LAST_EVENT,
  /** Log entries are retained until a snapshot that covers them is durable. */
  KEEP_LOG_FOR_SNAPSHOT,
  /** A store restored from a snapshot does not reuse revisions, including those of deletions. */
  RESTORE_REVISION,
  REJECT_CORRUPT_LOG,

  // ---- rules for a server's threads and connections, which a stepped node does not have

  /**
   * A write that arrives while the disk thread is syncing is not reported as durable until the next
   * sync.
   */
  REPORT_ONLY_SYNCED_WRITES,
  /** A buffer that one thread fills and another drains is handed over safely. */
  SAFE_BUFFER_HANDOFF,
  /** A broken connection is reestablished. */
  RECONNECT
}

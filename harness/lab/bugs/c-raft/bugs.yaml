language: C
origin: planted
reserved: true
buggy: --system=system.yaml --program=bin/{bug}
fixed: --system=system.yaml --program=bin/correct
reached: 'canary: {bug} reached'
triggered: 'canary: {bug} triggered'
bugs:
  vote-not-restored:
    what: Recovery restores the term but not the vote, so a node can vote twice in one term.
  vote-for-longer-log:
    what: A node votes for a candidate whose log is at least as long as its own, even if it ends in an older term.
  commit-past-batch:
    what: A follower limits the leader's commit index to the end of its own log instead of the end of the batch.
  ack-overwritten-entry:
    what: A deposed leader answers a write with the result of the entry that replaced it at the same index.
  commit-earlier-term:
    what: A leader commits an entry of an earlier term as soon as a majority has it.
  read-without-quorum:
    what: A leader serves reads without confirming its leadership with a majority.
  read-before-first-commit:
    what: A new leader serves reads before it has committed an entry of its own term.
  ack-before-sync:
    what: A follower acknowledges entries just before it writes and syncs them.
  torn-tail-kept:
    what: Recovery leaves a torn record in the log, so the next recovery drops everything that was appended after it.
  unsynced-log-rename:
    what: Compaction renames the new log into place without syncing the directory.
  log-reset-before-snapshot:
    what: A follower resets its log before it saves a received snapshot, and cannot restart after a crash in between.
  snapshot-not-resent:
    what: A leader does not resend a lost snapshot, so the follower stays behind for the rest of the term.

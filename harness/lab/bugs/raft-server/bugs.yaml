# The complete bundled server runs in the Java simulator, which does not check its invariants.
language: Java
origin: planted
buggy: --system=raft-server --deviation={bug}
fixed: --system=raft-server
bugs:
  acknowledge-before-commit:
    what: Answers once the leader has appended a write.
  fail-on-step-down:
    what: Reports writes as failed when it steps down.
  no-log-comparison:
    what: Votes for candidates that lack committed entries.
  no-previous-entry-check:
    what: Appends entries after one that conflicts with the leader.
  leader-local-read:
    what: Serves reads without confirming its leadership.
  dial-once:
    what: Never reconnects to a peer.
  forget-revisions:
    what: Reuses revisions after restarting from a snapshot.

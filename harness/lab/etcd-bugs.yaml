# The bugs in the track record of etcd's robustness tests, for 'faultline evidence etcd-bugs'.
# Source: https://github.com/etcd-io/etcd/tree/main/tests/robustness and etcd's changelogs, as of mid-2026.
#
# since: for each release series that has the bug, the first release with it
# fixed: for each release series with a fix, the first release with it
# kind:  a regular expression for the kinds of findings that are the bug's symptom
"13766":
  what: Revisions diverge after a crash
  since: [3.5.0]
  fixed: [3.5.3]
"14370":
  what: A single node loses an acknowledged write
  since: [3.4.0, 3.5.0]
  fixed: [3.4.21, 3.5.5]
"14571":
  what: Members diverge after a snapshot, with authentication
  since: [3.4.0, 3.5.0]
  fixed: [3.4.22, 3.5.6]
"14685":
  what: Revisions diverge after a crash during defragmentation
  since: [3.5.0]
  fixed: [3.5.6]
"15220":
  what: A progress notification overtakes events
  since: [3.4.0, 3.5.0]
  fixed: [3.4.25, 3.5.8]
  kind: 'revisions: .*: early progress notification'
"15271":
  what: A watch goes back in time after a snapshot
  since: [3.4.0, 3.5.0]
  fixed: [3.4.25, 3.5.8]
  kind: 'revisions: .*: replay of delivered events'
"17247":
  what: An event is delivered twice
"17529":
  what: A slow watcher skips a compaction
  since: [3.4.0, 3.5.0]
  fixed: [3.4.31, 3.5.13]
  kind: 'revisions: missed-change: compacted without cancellation'
"17780":
  what: The revision decreases after a crash during compaction
  since: [3.4.0, 3.5.0]
  fixed: [3.4.32, 3.5.14]
  kind: '(revisions: duplicate-revision|replicas: decreased-revision)'
"18089":
  what: Compaction drops a delete event
  since: [3.4.0, 3.5.0]
  fixed: [3.4.34, 3.5.16]
  kind: 'revisions: missed-change: deletion at the compaction revision'
"18055":
  what: Panic after two snapshots in quick succession
  since: [3.4.0, 3.5.0, 3.6.0]
  kind: 'logs: exited unasked: logged panic: failed to open snapshot backend.*'
"18667":
  what: Members diverge after a transaction reads a compacted revision
  since: [3.4.0, 3.5.0, 3.6.0]
  kind: '.*: after a rejected transaction'
"19179":
  what: A delete event is missing after a crash during compaction
  since: [3.4.0, 3.5.0]
  fixed: [3.4.36, 3.5.18]
  kind: 'revisions: missed-change: deletion at the compaction revision after a restart'
"20221 (a)":
  what: A watch of a future revision gets progress notifications
  since: [3.4.0, 3.5.0, 3.6.0]
  fixed: [3.4.38, 3.5.22, 3.6.2]
  kind: 'revisions: unasked-progress.*'
"20221 (b)":
  what: A watch of a future revision gets old events
  since: [3.4.0, 3.5.0, 3.6.0]
  fixed: [3.4.38, 3.5.22, 3.6.2]
  kind: 'revisions: unasked-change: future start revision'
"20271":
  what: Panic after a snapshot during defragmentation
  since: [3.4.0, 3.5.0, 3.6.0]
  fixed: [3.4.38, 3.5.23, 3.6.5]
  kind: 'logs: .*failed to recover # backend from snapshot.*'
"20418":
  what: Stale read after a pause
  since: [3.4.20, 3.5.0, 3.6.0]
  fixed: [3.4.42, 3.5.28, 3.6.9]
  kind: 'linearizable: stale-read.*'

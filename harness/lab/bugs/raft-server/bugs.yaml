# The complete bundled server runs in the Java simulator, which does not check its invariants.
language: Java
origin: planted
buggy: --system=raft-server --deviation={bug}
fixed: --system=raft-server
mutated: --system=raft-server --nodes=1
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
syncs:
  log: {site: 'fsync:wal-N.log:LogStorage.append/SegmentWriter.append'}
  boot-record:
    site: fsync:wal-N.log:LogStorage.init/SegmentWriter.append
    skip: &vote A single node syncs its own vote before it serves. In a cluster, this mutant may be harmful.
    postpone: *vote
  repaired-log:
    site: fsync:wal-N.log:replayLast
    skip: &boot The sync of the boot record covers it before the server listens.
    postpone: *boot
  finished-segment:
    site: fsync:wal-N.log:SegmentWriter.finish
    postpone: It completes before the next segment gets its name.
  new-segment: {site: 'fsync:wal-next.tmp'}
  new-segment-name:
    site: fsync:.:SegmentDirectory.create
    postpone: It completes before the next write is synced, and no deletion in that directory can persist without it.
  snapshot: {site: 'fsync:snap-next.tmp'}
  snapshot-name:
    site: fsync:.:SnapshotDirectory.finish
    skip: The directory is synced again for the next segment, before any file is deleted.
    postpone: It completes before anything depends on the snapshot.

language: C
origin: planted
buggy: --system=system.yaml --program=bin/{bug}
fixed: --system=system.yaml --program=bin/correct
random: --faults=kill,pause,disk:lost-writes
reached: 'canary: {bug} reached'
triggered: 'canary: {bug} triggered'
bugs:
  missing-directory-sync:
    what: Compaction empties the log without syncing the directory in which it has renamed the snapshot.
  rename-before-sync:
    what: Compaction renames the new snapshot into place before it syncs the contents.
  torn-tail-kept:
    what: Recovery does not truncate a torn record, so the next recovery drops everything that was appended after it.
  ignored-write-error:
    what: A batch is acknowledged although writing it to the log failed.
  double-replay:
    what: After a crash during compaction, recovery replays records that the snapshot already contains.
  trusts-page-cache:
    what: After a failed sync, recovery syncs the log again without writing it again.
  repair-empties-log:
    what: Recovery removes a torn record by emptying the log, and writing the other records again.
  recovery-trusts-rename:
    what: After a crash during compaction, recovery empties the log before it has synced the snapshot's rename.
  unsynced-format-file:
    what: The first start writes a file that every later start needs, and never syncs it.
  cas-race:
    what: Compare-and-set releases the lock between the comparison and the write.
  snapshot-race:
    what: The writer releases the lock between choosing a snapshot's sequence number and copying the table.
syncs:
  commit: {site: 'fsync:log:run_writer/commit'}
  snapshot: {site: 'fsync:snapshot.tmp:run_writer/compact'}
  snapshot-directory:
    site: fsync:.:run_writer/compact
    postpone: Only POSIX lets the truncation of the log persist, unsynced, without the earlier rename.
  emptied-log:
    site: fsync:log:run_writer/compact
    skip: &stale Old records may return, but replay skips those that the snapshot covers.
    postpone: *stale
  recovered-log:
    site: fsync:log:main/recover
    postpone: It completes before the store listens.
  recovered-directory:
    site: fsync:.:main/recover
    skip: &name Only POSIX lets a synced file lose its name.
    postpone: *name

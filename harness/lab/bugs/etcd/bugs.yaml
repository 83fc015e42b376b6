# Bugs are named by their etcd issue. Source: the track record of etcd's robustness tests
# (https://github.com/etcd-io/etcd/tree/main/tests/robustness), and etcd's changelogs.
language: Go
origin: released
buggy: --system=etcd --program=bookworm/usr/bin/etcd
fixed: --system=etcd --program=sid/usr/bin/etcd
mutated: --system=etcd --program=sid/usr/bin/etcd --disk-model=xfs --workload=register --nodes=1
bugs:
  "10219":
    what: A node cannot start after a crash while it saves a received snapshot.
    buggy: --system=etcd --program=3.4.3/bin/etcd
    kind: 'state.commit # is out of range'
  "15220":
    what: A progress notification overtakes events.
    kind: 'early progress notification'
  "15271":
    what: A watch goes back in time after a snapshot.
    kind: 'replay of delivered events'
  "17529":
    what: A slow watcher skips a compaction.
    kind: 'compacted without cancellation'
  "17780":
    what: The revision decreases after a crash during compaction.
    kind: '(duplicate|decreased)-revision$'
  "18089":
    what: Compaction drops a delete event.
    kind: 'deletion at the compaction revision$'
  "19179":
    what: A delete event is missing after a crash during compaction.
    buggy: --system=etcd --program=trixie/usr/bin/etcd  # 18089 has the same symptom in 3.4.23
    kind: 'deletion at the compaction revision'
  20221-progress:
    what: A watch of a future revision gets progress notifications.
    kind: 'unasked-progress'
  20221-events:
    what: A watch of a future revision gets old events.
    kind: 'unasked-change: future start revision'
syncs:
  log: {site: 'fsync:N.wal:WAL.Save'}
  snapshot-record: {site: 'fsync:N.wal:WAL.SaveSnapshot'}
  state-after-snapshot:
    site: fsync:N.wal:WAL.Sync
    mutated: &cluster --system=etcd --program=sid/usr/bin/etcd --disk-model=xfs --workload=register --nodes=3
  snapshot: {site: 'fsync:N.snap'}
  received-database: {site: 'fsync:*:SaveDBFrom', mutated: *cluster}
  pages: {site: 'fsync:db*:Tx.write'}
  meta-page: {site: 'fsync:db*:Tx.writeMeta'}
  grown-database:
    site: fsync:db*:DB.grow
    skip: &size The sync of the pages covers the new size too.
    postpone: *size
  repaired-log:
    site: fsync:N.wal:wal.Repair
    skip: &repeated A lost repair is repeated, and the next sync of the log covers it.
    postpone: *repeated

# A nearly idle node is killed while it compacts at a deletion.
cluster: simulated
seed: 1
election: 200ms
workload: watch
concurrency: 8
nodes: 1
faults: none
duration: 15s
rate: 20
progress-requests: no
heartbeat: 40ms
arguments: --experimental-compaction-batch-limit=1
watch-traffic: fresh-keys,frequent-compaction
failpoint:
  - crash after fsync:db:store.scheduleCompaction/Tx.writeMeta call 2 for 100ms optional
  - crash after fsync:db:store.scheduleCompaction/Tx.writeMeta call 5 for 100ms optional
  - crash after fsync:db:store.scheduleCompaction/Tx.writeMeta call 9 for 100ms optional
  - crash after fsync:db:store.scheduleCompaction/Tx.writeMeta call 14 for 100ms optional
  - crash after fsync:db:store.scheduleCompaction/Tx.writeMeta call 18 for 100ms optional
  - crash after fsync:db:store.scheduleCompaction/Tx.writeMeta call 23 for 100ms optional
  - crash after fsync:db:store.scheduleCompaction/Tx.writeMeta call 27 for 100ms optional
  - crash after fsync:db:store.scheduleCompaction/Tx.writeMeta call 32 for 100ms optional
  - crash after fsync:db:store.scheduleCompaction/Tx.writeMeta call 38 for 100ms optional
  - crash after fsync:db:store.scheduleCompaction/Tx.writeMeta call 45 for 100ms optional

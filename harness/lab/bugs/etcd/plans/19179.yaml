# Watches start at the revision of the last compaction, after restarts.
cluster: simulated
election: 200ms
workload: watch
concurrency: 8
nodes: 1
faults: [kill]
duration: 12s
rate: 20
progress-requests: no
every: 500ms
fault-duration: 100ms
heartbeat: 40ms
watch-styles: past
watch-traffic: fresh-keys,frequent-compaction
arguments: >-
  --experimental-compaction-batch-limit=1 --experimental-snapshot-catchup-entries=5 --backend-batch-interval=20ms
  --pre-vote=true --backend-bbolt-freelist-type=map --experimental-compact-hash-check-enabled=true
  --experimental-compact-hash-check-time=1s
clients: pinned
timeout: 1s
keys: 1
with: [lost-renames]
seed: 10

# Every write commits to a slow disk while it holds the store's locks. New watches and the goroutine that delivers past
# events wait for those locks, and then run at the same time. Compaction is off, as it removes previous values.
#
# expect results.json: Wrong previous value: .* was absent before revision
name: etcd-watch-prev-kv
system: systems/etcd-threads.yaml
cluster: simulated
nodes: 1
arguments: [--backend-batch-limit=1]
workload: watch
watch-traffic: no-compaction
progress-requests: no
keys: 1
concurrency: 40
rate: 1000
duration: 12s
without: [power-loss, stall, delay, loss]
plan: |
  {"version": 1, "steps": [
    {"id": "f1", "at": "200ms", "for": "11500ms", "fault": "disk:slow", "nodes": ["n1"], "latency": "40ms"}
  ]}

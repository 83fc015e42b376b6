# n1 is partitioned while the others accept writes. The short timeout keeps its clients sending requests. The excluded
# requests are not needed, and some of them trigger another bug.
#
# expect results.json: stale transaction with only comparisons
name: etcd-compare-only
system: etcd
cluster: simulated
nodes: 3
workload: requests
exclude-requests: lease,compact,nested-txn,past-read,past-read-in-txn
rate: 300
timeout: 50ms
duration: 4s
without: [power-loss, stall, delay, loss]
plan: |
  {"version": 1, "steps": [
    {"id": "f1", "at": "500ms", "for": "3s", "fault": "partition:isolate-one", "nodes": ["n1"]}
  ]}

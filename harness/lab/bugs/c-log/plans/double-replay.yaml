# The node crashes after it renames the snapshot, but before it empties the log.
cluster: simulated
seed: 1
workload: ordered-list
arguments: max-log-bytes=512
rate: 100
duration: 2s
recovery: 5s
without: power-loss,stall,delay,loss
plan: |
  {"version": 1, "steps": [
    {"id": "crash", "at": "200ms", "for": "100ms",
     "fault": "failpoint:crash", "nodes": ["n1"], "timing": "after", "site": "rename"}]}

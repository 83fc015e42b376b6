# The writer stalls before it copies the table, and the node restarts from that snapshot.
cluster: simulated
seed: 1
workload: ordered-list
arguments: max-log-bytes=512
rate: 100
duration: 3s
recovery: 5s
without: power-loss,stall,delay,loss
plan: |
  {"version": 1, "steps": [
    {"id": "stall", "at": "200ms", "for": "100ms",
     "fault": "failpoint:stall", "nodes": ["n1"], "timing": "before", "site": "lock:2:run_writer", "optional": true},
    {"id": "crash", "at": "200ms", "for": "100ms",
     "fault": "failpoint:crash", "nodes": ["n1"], "timing": "before", "site": "create:snapshot.tmp", "call": 2}]}

# A write to the log fails, and the node restarts before the next snapshot.
cluster: simulated
seed: 1
workload: ordered-list
arguments: max-log-bytes=65536
rate: 100
duration: 2s
recovery: 5s
without: power-loss,stall,delay,loss
plan: |
  {"version": 1, "steps": [
    {"id": "error", "at": "200ms", "for": "100ms",
     "fault": "failpoint:error", "nodes": ["n1"], "timing": "before", "site": "write:log:commit"},
    {"id": "restart", "after": {"event": "fault-stopped", "step": "error", "delay": "500ms"}, "for": "100ms",
     "fault": "kill:all"}]}

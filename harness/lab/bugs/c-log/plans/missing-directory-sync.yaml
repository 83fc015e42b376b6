# The power fails just after compaction has emptied the log, which undoes the rename.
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
    {"id": "power1", "at": "200ms", "for": "100ms",
     "fault": "failpoint:power-loss", "nodes": ["n1"], "timing": "after", "site": "fsync:log:compact"},
    {"id": "power2", "at": "1s", "for": "100ms",
     "fault": "failpoint:power-loss", "nodes": ["n1"], "timing": "after", "site": "fsync:log:compact"}]}

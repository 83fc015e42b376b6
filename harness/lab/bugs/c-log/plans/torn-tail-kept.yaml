# A crash tears a record, and a second restart loses the writes that followed it.
cluster: simulated
seed: 1
workload: ordered-list
arguments: max-log-bytes=65536
rate: 200
duration: 4s
recovery: 5s
without: power-loss,stall,delay,loss
plan: |
  {"version": 1, "steps": [
    {"id": "tear", "at": "200ms", "for": "100ms",
     "fault": "failpoint:crash", "nodes": ["n1"], "timing": "inside", "site": "write:log:commit"},
    {"id": "restart", "after": {"event": "fault-stopped", "step": "tear", "delay": "700ms"}, "for": "100ms",
     "fault": "kill:all"}]}

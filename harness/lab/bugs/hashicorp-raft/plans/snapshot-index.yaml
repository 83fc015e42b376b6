# A follower lags until it receives a snapshot, and restarts before it takes its own.
cluster: simulated
seed: 2
nodes: 3
workload: ordered-list
election: 400ms
rate: 45
duration: 8s
recovery: 15s
without: power-loss,stall,delay,loss
arguments: snapshot-entries=25
plan: |
  {"version": 1, "steps": [
    {"id": "lag", "at": "300ms", "for": "4s", "fault": "kill:one", "nodes": ["@follower"]},
    {"id": "install", "at": "400ms", "for": "10ms",
     "fault": "failpoint:stall", "timing": "after", "site": "rename:*:installSnapshot"},
    {"id": "restart", "after": {"event": "fault-stopped", "step": "install", "delay": "100ms"}, "for": "50ms",
     "fault": "kill:all"}]}

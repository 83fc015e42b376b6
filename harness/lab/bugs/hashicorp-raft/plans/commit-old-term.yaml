# Two nodes lead in turn, and the first is isolated again when it has replicated only some of its old entries.
cluster: simulated
seed: 1
nodes: 3
workload: ordered-list
election: 400ms
rate: 90
duration: 8s
recovery: 15s
without: power-loss,stall,delay,loss
arguments: append-entries=1
concurrency: 45
plan: |
  {"version": 1, "steps": [
    {"id": "voter", "at": "300ms", "for": "7s", "fault": "clock:rate", "nodes": ["@follower"], "rate": 0.1},
    {"id": "old", "at": "600ms", "for": "4s",
     "fault": "partition:isolate-one", "nodes": ["@leader"], "until": "new started", "hold": true},
    {"id": "restart1", "after": {"event": "fault-started", "step": "old", "delay": "20ms"}, "for": "50ms",
     "fault": "kill:one", "nodes": ["@voter"]},
    {"id": "new", "after": {"event": "elected", "step": "old"}, "for": "4s",
     "fault": "partition:isolate-one", "nodes": ["@event"], "until": "again started", "hold": true},
    {"id": "restart2", "after": {"event": "fault-started", "step": "new", "delay": "20ms"}, "for": "50ms",
     "fault": "kill:one", "nodes": ["@voter"]},
    {"id": "slow", "after": {"event": "fault-started", "step": "new"}, "for": "4s",
     "fault": "slow:all", "latency": "30ms", "until": "again started"},
    {"id": "again", "after": {"event": "elected", "step": "new", "delay": "400ms"}, "for": "3s",
     "fault": "partition:isolate-one", "nodes": ["@event"], "hold": true},
    {"id": "restart3", "after": {"event": "fault-started", "step": "again", "delay": "20ms"}, "for": "50ms",
     "fault": "kill:one", "nodes": ["@voter"]}]}

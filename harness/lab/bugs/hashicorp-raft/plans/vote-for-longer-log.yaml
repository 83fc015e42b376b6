# A deposed leader with a long log returns as its successor is isolated; a slow clock keeps the third node a voter.
cluster: simulated
seed: 1
nodes: 3
workload: ordered-list
election: 400ms
rate: 90
duration: 6s
recovery: 15s
without: power-loss,stall,delay,loss
concurrency: 45
plan: |
  {"version": 1, "steps": [
    {"id": "voter", "at": "300ms", "for": "5s", "fault": "clock:rate", "nodes": ["@follower"], "rate": 0.1},
    {"id": "old", "at": "600ms", "for": "4s",
     "fault": "partition:isolate-one", "nodes": ["@leader"], "until": "new started", "hold": true},
    {"id": "restart1", "after": {"event": "fault-started", "step": "old", "delay": "20ms"}, "for": "50ms",
     "fault": "kill:one", "nodes": ["@voter"]},
    {"id": "new", "after": {"event": "elected", "step": "old", "delay": "150ms"}, "for": "3s",
     "fault": "partition:isolate-one", "nodes": ["@event"], "hold": true},
    {"id": "restart2", "after": {"event": "fault-started", "step": "new", "delay": "20ms"}, "for": "50ms",
     "fault": "kill:one", "nodes": ["@voter"]}]}

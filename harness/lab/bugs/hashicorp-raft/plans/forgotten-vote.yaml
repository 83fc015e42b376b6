# A voter restarts before it hears from the winner, and the old leader then campaigns in the same term.
cluster: simulated
seed: 1
nodes: 3
workload: ordered-list
election: 400ms
rate: 20
duration: 4s
recovery: 15s
without: power-loss,stall,delay,loss
plan: |
  {"version": 1, "steps": [
    {"id": "voter", "at": "300ms", "for": "3500ms", "fault": "clock:rate", "nodes": ["@follower"], "rate": 0.1},
    {"id": "old", "at": "1s", "for": "3s", "fault": "kill:one", "nodes": ["@leader"], "until": "new started"},
    {"id": "restart1", "after": {"event": "fault-started", "step": "old", "delay": "20ms"}, "for": "50ms",
     "fault": "kill:one", "nodes": ["@voter"]},
    {"id": "new", "after": {"event": "elected", "step": "old"}, "for": "1500ms",
     "fault": "partition:isolate-one", "nodes": ["@event"], "hold": true},
    {"id": "restart2", "after": {"event": "fault-started", "step": "new", "delay": "20ms"}, "for": "50ms",
     "fault": "kill:one", "nodes": ["@voter"]}]}

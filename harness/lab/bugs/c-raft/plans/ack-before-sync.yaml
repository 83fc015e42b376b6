# The only follower with an acknowledged entry loses power during its sync, and the leader dies.
cluster: simulated
seed: 2
nodes: 3
workload: write-once
duration: 5s
rate: 100
election: 500ms
recovery: 10s
without: [loss, delay, power-loss, stall]
plan: |
  {"version": 1, "steps": [
    {"id": "lag", "at": "500ms", "for": "3s", "fault": "kill:one", "nodes": ["@follower"], "until": "old started"},
    {"id": "power", "at": "1s", "for": "200ms",
     "fault": "failpoint:power-loss", "nodes": ["@follower"], "timing": "during", "site": "fsync:log"},
    {"id": "old", "after": {"event": "fault-started", "step": "power", "delay": "60ms"}, "for": "2500ms",
     "fault": "kill:one", "nodes": ["@leader"]}]}

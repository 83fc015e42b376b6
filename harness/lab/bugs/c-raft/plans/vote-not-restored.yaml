# A voter restarts between the requests of two candidates of the same term.
cluster: simulated
seed: 1
nodes: 3
workload: register
keys: 1
duration: 8s
rate: 20
election: 1s
recovery: 10s
without: [loss, delay, power-loss, stall]
plan: |
  {"version": 1, "steps": [
    {"id": "all", "at": "1s", "for": "100ms", "fault": "kill:all"},
    {"id": "rival", "at": "1050ms", "for": "8s",
     "fault": "partition:isolate-one", "nodes": ["n3"], "until": "winner started", "hold": true},
    {"id": "winner", "after": {"event": "elected", "step": "rival"}, "for": "4s",
     "fault": "partition:isolate-one", "nodes": ["@event"], "hold": true},
    {"id": "voter", "after": {"event": "elected", "step": "rival"}, "for": "20ms",
     "fault": "kill:one", "nodes": ["n1"]},
    {"id": "late", "at": "1200ms", "for": "900ms", "fault": "kill:one", "nodes": ["n1"]}]}

# An isolated leader rejoins while its clients still wait for their writes.
cluster: simulated
seed: 1
nodes: 3
workload: ordered-list
keys: 1
duration: 4s
rate: 100
election: 500ms
recovery: 10s
without: [loss, delay, power-loss, stall]
timeout: 3s
plan: |
  {"version": 1, "steps": [
    {"id": "old", "at": "500ms", "for": "1500ms",
     "fault": "partition:isolate-one", "nodes": ["@leader"], "hold": true}]}

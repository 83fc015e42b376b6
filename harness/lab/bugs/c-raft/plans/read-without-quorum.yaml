# An isolated leader serves reads while its successor accepts writes.
cluster: simulated
seed: 1
nodes: 3
workload: register
keys: 1
duration: 4s
rate: 100
election: 500ms
recovery: 10s
without: [loss, delay, power-loss, stall]
ops-per-key: 1000
plan: |
  {"version": 1, "steps": [
    {"id": "old", "at": "500ms", "for": "2500ms", "fault": "partition:isolate-one", "nodes": ["@leader"]}]}

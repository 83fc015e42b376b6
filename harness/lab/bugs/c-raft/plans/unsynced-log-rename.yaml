# A power loss after a compaction brings back the old log.
cluster: simulated
seed: 3
nodes: 1
workload: ordered-list
keys: 1
duration: 5s
rate: 100
election: 500ms
recovery: 10s
without: [loss, delay, power-loss, stall]
with: [lost-renames]
arguments: snapshot-every=50
plan: |
  {"version": 1, "steps": [
    {"id": "first", "at": "1700ms", "for": "100ms", "fault": "disk:lost-writes", "nodes": ["n1"]},
    {"id": "second", "at": "4200ms", "for": "100ms", "fault": "disk:lost-writes", "nodes": ["n1"]}]}

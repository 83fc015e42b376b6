# A re-elected leader commits part of its old suffix, which a rival with a later term then overwrites.
cluster: simulated
seed: 1
nodes: 3
workload: ordered-list
keys: 1
duration: 9s
rate: 250
election: 1s
recovery: 10s
without: [loss, delay, power-loss, stall]
timeout: 100ms
concurrency: 30
arguments: snapshot-every=1000
plan: |
  {"version": 1, "steps": [
    {"id": "old", "at": "500ms", "for": "8s",
     "fault": "partition:isolate-one", "nodes": ["@leader"], "until": "rival started", "hold": true},
    {"id": "rival", "after": {"event": "elected", "step": "old"}, "for": "8s",
     "fault": "partition:isolate-one", "nodes": ["@event"], "until": "again started", "hold": true},
    {"id": "again", "after": {"event": "committed", "step": "rival"}, "for": "3s",
     "fault": "partition:isolate-one", "nodes": ["@event"], "hold": true}]}

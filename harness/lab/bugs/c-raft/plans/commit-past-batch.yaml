# A deposed leader with an uncommitted suffix gets a batch that ends before the conflict.
cluster: simulated
seed: 1
nodes: 3
workload: ordered-list
keys: 1
duration: 8s
rate: 150
election: 500ms
recovery: 10s
without: [loss, delay, power-loss, stall]
timeout: 100ms
concurrency: 24
arguments: snapshot-every=1000
plan: |
  {"version": 1, "steps": [
    {"id": "old", "at": "2s", "for": "3500ms", "fault": "partition:isolate-one", "nodes": ["@leader"]},
    {"id": "all", "at": "3600ms", "for": "100ms", "fault": "kill:all"}]}

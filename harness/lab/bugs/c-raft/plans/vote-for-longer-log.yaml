# A deposed leader with a long uncommitted suffix campaigns after its successor has committed.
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
timeout: 100ms
concurrency: 24
plan: |
  {"version": 1, "steps": [
    {"id": "old", "at": "500ms", "for": "1400ms", "fault": "partition:isolate-one", "nodes": ["@leader"]},
    {"id": "new", "at": "1550ms", "for": "2s", "fault": "kill:one", "nodes": ["@leader"]},
    {"id": "restart", "at": "1750ms", "for": "50ms", "fault": "kill:one", "nodes": ["@old"]},
    {"id": "fast", "at": "1820ms", "for": "1s", "fault": "clock:rate", "nodes": ["@old"], "rate": 6}]}

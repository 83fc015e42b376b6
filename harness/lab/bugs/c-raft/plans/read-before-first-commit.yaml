# After a full restart, a lagging follower confirms reads before the new leader can commit.
cluster: simulated
seed: 1
nodes: 3
workload: register
keys: 1
duration: 5s
rate: 200
election: 500ms
recovery: 10s
without: [loss, delay, power-loss, stall]
ops-per-key: 2000
arguments: snapshot-every=1000
plan: |
  {"version": 1, "steps": [
    {"id": "lag", "at": "300ms", "for": "1700ms", "fault": "kill:one", "nodes": ["@follower"]},
    {"id": "other", "at": "1750ms", "for": "250ms", "fault": "kill:one", "nodes": ["@follower"]},
    {"id": "old", "at": "1800ms", "for": "2500ms", "fault": "kill:one", "nodes": ["@leader"]},
    {"id": "slow", "at": "2s", "for": "2500ms", "fault": "slow:all", "latency": "30ms"}]}

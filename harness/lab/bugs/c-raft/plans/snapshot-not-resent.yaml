# A lagging follower crashes while it saves a snapshot, and returns under the same leader.
cluster: simulated
seed: 1
nodes: 3
workload: register
keys: 1
duration: 4s
rate: 40
election: 500ms
recovery: 10s
without: [loss, delay, power-loss, stall]
arguments: snapshot-every=50
plan: |
  {"version": 1, "steps": [
    {"id": "lag", "at": "300ms", "for": "3s", "fault": "kill:one", "nodes": ["@follower"], "until": "120 writes"},
    {"id": "crash", "at": "400ms", "for": "200ms",
     "fault": "failpoint:crash", "timing": "before", "site": "rename:snapshot:storage_install"}]}

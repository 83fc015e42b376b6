# A crash tears a record, and a second restart drops the writes that followed it.
cluster: simulated
seed: 1
nodes: 1
workload: write-once
duration: 4s
rate: 100
election: 500ms
recovery: 10s
without: [loss, delay, power-loss, stall]
arguments: snapshot-every=1000
plan: |
  {"version": 1, "steps": [
    {"id": "tear", "at": "200ms", "for": "100ms",
     "fault": "failpoint:crash", "nodes": ["n1"], "timing": "inside", "site": "write:log"},
    {"id": "again", "at": "3s", "for": "100ms", "fault": "kill:all"}]}

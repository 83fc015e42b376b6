# All nodes lose power after they have compacted their logs.
cluster: simulated
seed: 1
nodes: 3
workload: ordered-list
election: 400ms
rate: 45
duration: 3s
recovery: 15s
without: power-loss,stall,delay,loss
arguments: snapshot-entries=5
plan: |
  {"version": 1, "steps": [
    {"id": "power", "at": "2s", "for": "200ms", "fault": "disk:lost-writes", "nodes": ["n1", "n2", "n3"]}]}

# An isolated leader acknowledges writes that its successor does not have.
cluster: simulated
seed: 1
nodes: 3
workload: ordered-list
election: 400ms
rate: 45
duration: 3s
recovery: 15s
without: power-loss,stall,delay,loss
plan: |
  {"version": 1, "steps": [
    {"id": "old", "at": "500ms", "for": "2s", "fault": "partition:isolate-one", "nodes": ["@leader"]}]}

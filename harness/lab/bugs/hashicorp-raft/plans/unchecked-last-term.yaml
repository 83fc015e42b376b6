# A deposed leader returns with uncommitted entries after two more elections.
cluster: simulated
seed: 1
nodes: 3
workload: ordered-list
election: 400ms
rate: 45
duration: 4s
recovery: 15s
without: power-loss,stall,delay,loss
plan: |
  {"version": 1, "steps": [
    {"id": "old", "at": "500ms", "for": "2700ms", "fault": "partition:isolate-one", "nodes": ["@leader"]},
    {"id": "restart", "at": "3s", "for": "300ms", "fault": "kill:all"}]}

# A follower is still down when the leader first tries to send it a snapshot.
cluster: simulated
seed: 1
nodes: 3
workload: ordered-list
election: 400ms
rate: 45
duration: 4s
recovery: 8s
without: power-loss,stall,delay,loss
arguments: snapshot-entries=5
plan: |
  {"version": 1, "steps": [
    {"id": "lag", "at": "300ms", "for": "3s", "fault": "kill:one", "nodes": ["@follower"]}]}

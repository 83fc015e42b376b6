# Nodes restart from snapshots.
cluster: simulated
seed: 1
nodes: 3
workload: fenced-lock
rate: 100
duration: 8s
election: 300ms
heartbeat: 60ms
every: 1s
fault-duration: 300ms
faults: [kill]
arguments: --snapshot-count 20 --snapshot-catchup-entries 5

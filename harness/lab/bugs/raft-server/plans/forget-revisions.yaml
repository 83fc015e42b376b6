# Nodes restart from snapshots.
cluster: simulated
emulation: v2
seed: 1
nodes: 3
workload: fenced-lock
rate: 100
duration: 8s
election: 300ms
heartbeat: 60ms
every: 1s
for: 300ms
faults: [kill]
arguments: --snapshot-count 20 --snapshot-catchup-entries 5

# An isolated leader accepts writes.
cluster: simulated
seed: 1
nodes: 3
workload: append
rate: 100
duration: 5s
election: 300ms
heartbeat: 60ms
every: 1600ms
fault-duration: 1200ms
faults: [partition:isolate-leader]

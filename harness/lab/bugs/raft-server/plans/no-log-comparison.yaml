# Nodes that have missed writes take part in elections.
cluster: simulated
seed: 9
nodes: 3
workload: append
rate: 100
duration: 8s
election: 300ms
heartbeat: 60ms
every: 700ms
fault-duration: 1200ms
faults: [kill, pause]

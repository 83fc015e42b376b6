# Connections between peers break.
cluster: simulated
emulation: v2
seed: 1
nodes: 3
workload: append
rate: 30
duration: 5s
election: 300ms
heartbeat: 60ms
every: 1600ms
for: 1200ms
faults: [reset]
recovery: 10s

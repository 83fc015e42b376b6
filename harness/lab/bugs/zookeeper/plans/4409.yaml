# The leader is killed during writes.
cluster: simulated
seed: 1
nodes: 3
duration: 6s
rate: 300
arguments: preallocation=8
without: [power-loss]
faults: [kill:leader]
every: 1500ms
fault-duration: 300ms
readers: 0

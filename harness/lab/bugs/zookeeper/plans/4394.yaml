# Followers rejoin during writes.
cluster: simulated
concurrency: 6n
clients: pinned
rate: 200
election: 2s
every: 2s
fault-duration: 2s
readers: 50
arguments: snap-count=300 preallocation=8 async-sending=true
ops-per-key: 150
timeout: 1s
keys: 4
with: thread-stalls,static-field-races,write-reordering
seed: "0x146c66635ea87a41"
nodes: 3
faults: [kill]
duration: 8s
without: [power-loss]

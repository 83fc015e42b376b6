# Followers rejoin during writes.
cluster: simulated
emulation: v2
concurrency: 6n
clients: pinned
rate: 200
election: 2s
every: 2s
for: 2s
readers: 50
arguments: snap-count=300 preallocation=8 async-sending=true
ops-per-key: 150
timeout: 1s
keys: 4
with: absence,statics,write-reordering
seed: "0x146c66635ea87a41"
nodes: 3
faults: [kill]
duration: 8s
without: [power-loss]

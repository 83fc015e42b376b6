# A paused leader resumes after it was replaced.
cluster: simulated
seed: 1
nodes: 3
workload: register
rate: 100
duration: 8s
election: 300ms
heartbeat: 60ms
every: 1600ms
fault-duration: 1200ms
faults: [pause:leader]
keys: 2
concurrency: 18
timeout: 300ms

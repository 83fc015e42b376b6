# Watchers request progress while they catch up.
cluster: simulated
seed: 1
election: 500ms
workload: watch
concurrency: 8
nodes: 1
faults: none
duration: 4s
rate: 100
progress-requests: yes
watch-traffic: no-compaction

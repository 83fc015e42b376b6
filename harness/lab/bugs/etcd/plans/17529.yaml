# Slow watchers fall behind frequent compactions.
cluster: simulated
seed: 1
election: 500ms
workload: watch
concurrency: 8
nodes: 1
faults: none
duration: 8s
rate: 300
progress-requests: no
watch-styles: long-lived,slow,shared,past
watch-traffic: varied-sizes,frequent-compaction

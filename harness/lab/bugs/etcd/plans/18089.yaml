# Watches start at the revision of the last compaction.
cluster: simulated
seed: 1
election: 500ms
workload: watch
concurrency: 8
nodes: 1
faults: none
duration: 4s
rate: 100
progress-requests: no
watch-styles: past
watch-traffic: deletes,frequent-compaction

# Watchers of future revisions request progress.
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
watch-styles: long-lived,future
watch-traffic: no-compaction

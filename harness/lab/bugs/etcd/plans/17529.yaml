# Slow watchers fall behind frequent compactions.
cluster: simulated
emulation: v2
seed: 1
election: 500ms
workload: watch
concurrency: 8
nodes: 1
faults: none
duration: 8s
rate: 300
bookmarks: no
watch-styles: long-lived,slow,shared,past
watch-traffic: varied-sizes,frequent-compaction

# Watches start at the revision of the last compaction.
cluster: simulated
emulation: v2
seed: 1
election: 500ms
workload: watch
concurrency: 8
nodes: 1
faults: none
duration: 4s
rate: 100
bookmarks: no
watch-styles: past
watch-traffic: deletes,frequent-compaction

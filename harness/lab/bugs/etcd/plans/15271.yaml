# Watches stay open while their node installs a snapshot.
cluster: simulated
seed: 1
election: 500ms
workload: watch
concurrency: 12
nodes: 3
faults: [partition:isolate-one]
duration: 10s
rate: 50
progress-requests: no
arguments: --snapshot-count=200
every: 8s
fault-duration: 4s
fault-until: 5800 writes
without: [loss, delay, stall, power-loss]
watch-styles: long-lived
watch-traffic: no-compaction

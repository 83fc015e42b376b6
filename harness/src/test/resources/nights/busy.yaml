name: busy
system: kv.yaml
cluster: simulated
duration: 3s
every: 1s
fault-duration: 200ms
workload: write-once
concurrency: 16
rate: 3000
seeds: 2
matrix:
  - faults: ["disk:lost-writes"]

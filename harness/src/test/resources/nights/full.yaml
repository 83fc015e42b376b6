name: full
system: kv.yaml
cluster: simulated
duration: 5s
every: 2s
fault-duration: 300ms
rate: 60
seeds: 2
matrix:
  - faults: ["disk:full"]

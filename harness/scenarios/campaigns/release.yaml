# Release campaign: larger and smaller clusters, transactions, the released container images, and a long simulated hunt.
# Takes about 8 hours on two idle cores. The matrix entry 'containers' needs a container engine.
# The entry 'upgrade' runs only with --upgrade-to, as in 'campaign release --program OLD --upgrade-to NEW'.
name: release
time: 12h
seeds: 2
duration: 3m
matrix:
  - workload: [register, append, wr]
    nodes: [3, 5, 7]
    faults: [partition, [kill, pause], [slow, lossy, reset], [partition, kill, pause, slow, lossy, reset]]
  - name: upgrade
    upgrade-rollback: [none, mixed]
    nodes: [3, 5]
    faults: [none, [partition, kill, pause]]
  - name: containers
    cluster: docker
    workload: [register, append]
    faults: [[partition, disconnect], [kill, pause]]
  - name: simulated
    cluster: simulated
    duration: 30s
    seeds: 100
    workload: [register, append, wr]
    nodes: [3, 5]
    faults: [partition, [kill, pause], [partition, kill, pause, slow, lossy]]

# Nightly campaign: the register and list workloads under each kind of fault on real processes, mixed faults in
# containers if Docker is available, simulated runs of every workload, and hunts.
name: nightly
time: 4h
seeds: 2
duration: 2m
matrix:
  - workload: [register, append]
    faults:
      - partition
      - kill
      - pause
      - [slow, lossy, reset]
      - [partition, kill, pause, slow, lossy, reset]
  - name: containers
    optional: true
    cluster: docker
    nodes: 3
    workload: [register, append]
    faults: [[partition, kill, pause]]
  - name: simulated
    cluster: simulated
    duration: 30s
    seeds: 20
    workload: [register, append, wr]
    faults: [partition, [kill, pause], [partition, kill, pause, slow, lossy]]
  - name: coordination
    cluster: simulated
    duration: 30s
    seeds: 10
    workload: [fenced-lock, election, discovery, watch, configuration, long-fork, set, counter, queue, bank, unique-ids]
    faults: [[partition, kill, pause]]
  - name: locks
    cluster: simulated
    duration: 30s
    seeds: 10
    workload: lock
    faults: [[partition, kill, pause]]
  - name: paxos
    cluster: simulated
    duration: 30s
    seeds: 20
    system: paxos
    workload: [register, append]
    faults: [partition, [kill, pause], [partition, kill, pause, slow, lossy]]
  - hunt: 2m
    seeds: 10
